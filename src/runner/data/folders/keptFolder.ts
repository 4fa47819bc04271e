import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { assert } from '../../../base/index.ts';
import { type FolderOrder, type FolderState, partsOfDataName } from '../../../hosting/index.ts';
import type { Owner } from '../../instance/machine.ts';
import type { ProcessGroup } from '../../instance/processGroup.ts';
import { remove } from '../../instance/removal.ts';
import { handOver, privateDirectoryMode } from '../../isolation/permissions.ts';
import { dataRetryMs, linkPollMs, serverPollMs } from '../../limits.ts';
import { Alarm, type DataContext } from '../dataContext.ts';
import type { LinkRequest } from '../dataLinks.ts';
import { renameDurably, replaceFile, StoreFolder } from '../storeFolder.ts';
import type { Status } from './copier/messages.ts';
import { filesName } from './copier/receiver.ts';
import { startCopier } from './copierProcess.ts';
import { CopyLink } from './copyLink.ts';
import type { Claim, FolderClaims } from './folderClaims.ts';

/** The copy of a kept folder on this machine. The primary sends to the other copies, and those receive. */
export class KeptFolder {
  readonly name: string;
  readonly #context: DataContext;
  readonly #claims: FolderClaims;
  readonly #folder: StoreFolder;
  readonly #files: string;
  readonly #alarm = new Alarm();
  readonly #senders = new Map<string, CopyLink>();
  readonly #ended: Promise<void>;
  #order: FolderOrder;
  readonly #self: string;
  #isolation: Owner['isolation'] = 'any';
  /** The term and the isolation for which the folder is prepared; undefined while it is not. */
  #prepared: string | undefined;
  #term = 0;
  #receiver: ProcessGroup | undefined;
  /** Changes whenever an instance has ended. A copy is settled after a complete round with the current mark. */
  #mark = '';
  #writtenMark: string | undefined;
  /** The copies that were settled when their senders stopped. */
  #settled = new Set<string>();
  #version = 0;
  #bytes = 0;
  #problem = '';
  #isOver = false;

  constructor(context: DataContext, claims: FolderClaims, order: FolderOrder, self: string) {
    this.name = order.record.name;
    this.#context = context;
    this.#claims = claims;
    this.#order = order;
    this.#self = self;
    this.#folder = new StoreFolder(context.stores, order.record);
    this.#files = join(this.#folder.own, filesName);
    this.onRelease();
    this.#ended = context.machine.isAlone.then(() => this.#supervise());
  }

  get state(): FolderState {
    const senders = [...this.#senders];
    const linked = senders.filter(([, { mark }]) => mark !== undefined);
    this.#bytes = linked[0]?.[1].bytes ?? this.#bytes;

    const lag = Object.fromEntries(linked.map(([peer, one]) => [peer, Math.round(performance.now() - one.syncedMs)]));
    return {
      term: this.#term,
      hasData: existsSync(this.#files),
      linked: linked.map(([peer]) => peer),
      settled: this.#isInUse ? [] : this.#settledCopies,
      problem: this.#problem || (senders.find(([, { problem }]) => problem !== '')?.[1].problem ?? ''),
      figures: { bytes: this.#bytes, version: this.#version, lag },
    };
  }

  follow(order: FolderOrder): void {
    const isNews = JSON.stringify(order) !== JSON.stringify(this.#order);
    this.#order = order;
    if (isNews) this.#alarm.ring();
  }

  /** Waits up to `waitMs` until the connected copies have everything. */
  async stop(waitMs = 0): Promise<void> {
    this.onRelease();
    const isBehind = (): boolean => [...this.#senders.values()].some(({ mark }) => mark && mark !== this.#mark);
    for (const endMs = performance.now() + waitMs; isBehind() && performance.now() < endMs; ) await pause(linkPollMs);
    this.#isOver = true;
    this.#alarm.ring();
    await this.#ended;
  }

  /** KEEP-1: an instance starts only after the record names its claim. */
  admit(claim: Claim): { readonly files: string } | { readonly reason: string } {
    const { primary, openFor } = this.#order.record;
    if (!this.#isPrimary) return { reason: `it waits for its folder, which is on ${primary}` };
    if (openFor !== claim.token || this.#prepared !== this.#wanted || this.#isOver)
      return { reason: this.#problem || 'it waits for its folder' };
    claim.isOpen = true;
    return { files: this.#files };
  }

  onRelease(): void {
    this.#mark = randomBytes(8).toString('hex');
    this.#settled.clear();
    this.#alarm.ring();
  }

  acceptorOf({ term }: LinkRequest): ((link: Duplex) => void) | undefined {
    if (this.#isPrimary || term !== this.#order.record.term || this.#prepared !== this.#wanted) return undefined;
    // The sender has connected again, so the old link is broken.
    if (this.#receiver !== undefined) {
      this.#receiver.kill();
      return undefined;
    }
    return (link) => {
      try {
        assert(!this.#isInUse, 'KEEP-1: no instance writes to a copy that receives');
        const receiver = (this.#receiver = this.#start(['receive', this.#folder.own], this.#onStatus, link));
        void receiver.isGone.then(() => void (this.#receiver = undefined));
      } catch (error) {
        this.#onStatus({ problem: (error as Error).message });
        link.destroy();
      }
    };
  }

  get #isPrimary(): boolean {
    return this.#order.record.primary === this.#self;
  }

  get #isInUse(): boolean {
    return this.#claims.of(this.name)?.isOpen ?? false;
  }

  get #settledCopies(): readonly string[] {
    const covered = [...this.#senders].flatMap(([peer, { mark }]) => (mark === this.#mark ? [peer] : []));
    return [...new Set([...this.#settled, ...covered])];
  }

  get #owner(): Owner {
    const wanted = (this.#claims.of(this.name)?.owner ?? this.#order.spec)?.isolation;
    this.#isolation = wanted ?? this.#isolation;
    return { app: partsOfDataName(this.name).app, isolation: this.#isolation };
  }

  get #wanted(): string {
    return `${this.#order.record.term} ${this.#owner.isolation}`;
  }

  readonly #onStatus = ({ version = this.#version, problem = '' }: Status): void => {
    this.#version = version;
    if (problem === this.#problem) return;
    this.#problem = problem;
    if (problem !== '') this.#context.log(this.name, Buffer.from(`The folder cannot be copied: ${problem}\n`));
    this.#context.changed();
  };

  #start(words: readonly string[], onStatus: (status: Status) => void, link?: Duplex): ProcessGroup {
    const request = { owner: this.#owner, folder: this.#folder, words, onStatus, ...(link && { link }) };
    return startCopier(this.#context.machine, request);
  }

  async #supervise(): Promise<void> {
    while (!this.#isOver) {
      const isDone = await this.#step().then(
        () => true,
        ({ message }: Error) => this.#onStatus({ problem: message }),
      );
      await this.#alarm.pause(isDone ? serverPollMs : 4 * dataRetryMs);
    }
    await this.#stopCopiers();
  }

  async #step(): Promise<void> {
    if (this.#prepared !== this.#wanted) {
      await this.#stopCopiers();
      // The instance of a former primary may still write.
      if (this.#isInUse) return;
      await this.#prepare();
    }

    if (!this.#isPrimary || this.#prepared !== this.#wanted) return;

    const seed = this.#claims.of(this.name)?.seed;
    if (this.#order.record.isNew && seed !== undefined && !existsSync(this.#files)) await this.#create(seed.path);

    const mark = this.#mark;
    if (mark !== this.#writtenMark) await replaceFile(this.#markFile, mark, this.#uid);
    this.#writtenMark = mark;
    if (existsSync(this.#files) && this.#prepared === this.#wanted) await this.#followCopies();
  }

  get #markFile(): string {
    return join(this.#folder.base, 'mark');
  }

  get #uid(): number | undefined {
    return this.#context.machine.uidOf(this.#owner);
  }

  /** Finishes an update that a crash or the new term has interrupted. */
  async #prepare(): Promise<void> {
    const wanted = this.#wanted;
    const { term } = this.#order.record;
    await this.#folder.prepare(this.#uid);

    const recovery = this.#start(['recover', this.#folder.own], this.#onStatus);
    const { code, text } = await recovery.ended;
    if (code !== 0) throw new Error(this.#problem || `the copier ended with ${text}`);

    this.#prepared = wanted;
    this.#term = term;
    this.#writtenMark = undefined;
    this.#settled.clear();
    this.#context.changed();
  }

  async #create(seed: string | undefined): Promise<void> {
    const draft = join(this.#folder.base, 'draft');
    await remove(draft);
    await mkdir(draft, privateDirectoryMode);
    if (seed !== undefined) await cp(seed, draft, { recursive: true, verbatimSymlinks: true });
    if (this.#uid !== undefined) await handOver(draft, this.#uid);
    await renameDurably(draft, this.#files);
    this.#context.changed();
  }

  /** Senders run while an application has the folder, and otherwise until their copies have everything. */
  async #followCopies(): Promise<void> {
    const { record, spec } = this.#order;
    const isIdle = spec === undefined && this.#claims.of(this.name) === undefined;
    this.#settled = new Set(isIdle ? this.#settledCopies.filter((peer) => record.copies.includes(peer)) : []);

    const wanted = record.copies.filter((peer) => peer !== record.primary && !this.#settled.has(peer));
    for (const [peer, sender] of this.#senders)
      if (!wanted.includes(peer) && this.#senders.delete(peer)) await sender.stop();
    for (const peer of wanted.filter((one) => !this.#senders.has(one))) {
      const request = { purpose: 'folder', id: record.id, term: record.term } as const;
      const sender = new CopyLink({
        dial: () => this.#context.links.dial(peer, request, { isResumable: true }),
        startSender: (link, onStatus) => this.#start(['send', this.#folder.own, this.#markFile], onStatus, link),
        changed: this.#context.changed,
      });
      this.#senders.set(peer, sender);
    }
  }

  async #stopCopiers(): Promise<void> {
    const senders = [...this.#senders.values()];
    this.#senders.clear();
    this.#prepared = undefined;
    await Promise.all([this.#receiver?.kill(), ...senders.map((sender) => sender.stop())]);
  }
}
