import { existsSync } from 'node:fs';
import { cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { assert } from '../../../foundation/base/index.ts';
import { publish } from '../../../foundation/disk/index.ts';
import {
  type FolderOrder,
  type FolderState,
  isRestoring,
  partsOfDataName,
  type RepositoryOrder,
} from '../../hosting/index.ts';
import { type Coverage, filesName, type Status } from '../copier/index.ts';
import { Alarm, type DataContext, dataRetryMs, replaceFile, StoreFolder, serverPollMs } from '../data/index.ts';
import { type LinkRequest, linkPollMs } from '../links/index.ts';
import {
  belongsToContainers,
  handOver,
  type Owner,
  type ProcessGroup,
  privateDirectoryMode,
  remove,
} from '../machine/index.ts';
import { FolderBackups } from './backup/folderBackups.ts';
import { FolderRestorer } from './backup/folderRestorer.ts';
import { MirrorSource } from './backup/mirrorSource.ts';
import { RestoreFetcher } from './backup/restoreFetcher.ts';
import { runCopier, startCopier } from './copierProcess.ts';
import { EngineWatch } from './engines/engineWatch.ts';
import { type ClaimedFolder, type FolderClaim, otherKindReason } from './folderClaim.ts';
import type { FolderClaims } from './folderClaims.ts';
import { FolderSenders } from './folderSenders.ts';
import { FolderSync } from './folderSync.ts';
import { noRoomShownMs } from './limits.ts';
import { ReplacedFiles } from './replacedFiles.ts';
import { SuspendedWriters } from './suspendedWriters.ts';

/** The copy of a kept folder on this machine. The primary sends to the other copies, and those receive. */
export class KeptFolder implements ClaimedFolder {
  readonly name: string;
  readonly #context: DataContext;
  readonly #allClaims: FolderClaims;
  readonly #folder: StoreFolder;
  readonly #files: string;
  readonly #alarm = new Alarm();
  readonly #writers = new SuspendedWriters(() => this.#claims);
  readonly #senders: FolderSenders;
  readonly #replaced: ReplacedFiles;
  readonly #backups: FolderBackups;
  readonly #restorer: FolderRestorer;
  readonly #fetcher: RestoreFetcher;
  readonly #engines: EngineWatch;
  readonly #sync: FolderSync;
  readonly #ended: Promise<void>;
  readonly #self: string;
  #order: FolderOrder;
  #repository: RepositoryOrder | undefined;
  #isolation: Owner['isolation'] = 'any';
  /** The term and the isolation for which the folder is prepared; undefined while it is not. */
  #prepared: string | undefined;
  #term = 0;
  #receiver: ProcessGroup | undefined;
  #writtenMark: string | undefined;
  #version = 0;
  #coverage: Coverage | undefined;
  #lackedRoomMs = Number.NEGATIVE_INFINITY;
  #problem = '';
  #isOver = false;

  constructor(context: DataContext, claims: FolderClaims, order: FolderOrder, self: string) {
    const { record } = order;
    this.name = record.name;
    this.#context = context;
    this.#allClaims = claims;
    this.#order = order;
    this.#self = self;
    this.#folder = new StoreFolder(context.stores, record);
    this.#files = join(this.#folder.own, filesName);

    this.#senders = new FolderSenders(context, (link, onStatus) =>
      this.#startSender(link, onStatus, 'send', [this.#markFile]),
    );
    this.#engines = new EngineWatch(this.#files, context.changed);
    this.#sync = new FolderSync(this.#folder.own);
    this.#replaced = new ReplacedFiles(context.stores, record);
    this.#restorer = new FolderRestorer(context, record);
    this.#fetcher = new RestoreFetcher(context, record, this.#restorer);

    const mirror = new MirrorSource(context, record, {
      isolation: () => this.#owner.isolation,
      startSender: (link, onStatus, skipped) => this.#startSender(link, onStatus, 'send-once', skipped),
      engines: () => this.#engines.search(),
      containers: () => this.#claims.flatMap(({ container }) => container ?? []),
    });
    this.#backups = new FolderBackups(context, record, mirror);

    this.#ended = context.machine.isAlone.then(() => this.#supervise());
  }

  get state(): FolderState {
    const { linked, late, bytes, ...lags } = this.#senders.progress;
    return {
      term: this.#term,
      hasData: existsSync(this.#files),
      ...(belongsToContainers(this.#files) && { hasVolumes: true }),
      ...(this.#isPrimary && { engine: this.#engines.found[0]?.engine }),
      linked,
      late,
      settled: this.#isInUse ? [] : this.#senders.settled,
      ...(this.#order.record.isConverting && !this.#isInUse && { isAtRest: true }),
      problem: this.#problem || this.#senders.problem || this.#sync.problem,
      repository: this.#backups.state,
      fetched: this.#fetcher.fetched,
      ...(performance.now() - this.#lackedRoomMs < noRoomShownMs && { hasDiscardedFiles: true }),
      figures: { ...lags, bytes: bytes || this.#backups.bytes, version: this.#version, coverage: this.#coverage },
    };
  }

  follow(order: FolderOrder, repository: RepositoryOrder | undefined): void {
    const isNews = JSON.stringify(order) !== JSON.stringify(this.#order);
    this.#order = order;
    this.#repository = repository;
    if (isNews) this.#alarm.ring();
  }

  /** Waits up to `waitMs` until the connected copies have everything. */
  async stop(waitMs = 0): Promise<void> {
    this.onRelease();
    for (const endMs = performance.now() + waitMs; this.#senders.isBehind && performance.now() < endMs;)
      await pause(linkPollMs);

    this.#isOver = true;
    this.#alarm.ring();
    await this.#ended;
  }

  /** KEEP-1: a task starts only after the record names its claim, and an instance only after the one before. */
  admit(claim: FolderClaim): { readonly files: string } | { readonly reason: string } {
    const { primary, openFor, isConverting } = this.#order.record;
    if (!this.#isPrimary) return { reason: `it waits for its folder, which is on ${primary}` };

    if (existsSync(this.#files) && claim.hasVolumes !== belongsToContainers(this.#files))
      return { reason: otherKindReason };
    if (isConverting) return { reason: 'its folder is being converted' };

    if (
      !this.#allClaims.isNext(this.name, claim) ||
      openFor !== claim.token ||
      this.#prepared !== this.#wanted ||
      this.#isOver
    )
      return { reason: this.#problem || 'it waits for its folder' };

    claim.isOpen = true;
    this.#sync.tick(true);
    this.#engines.onStart();
    return { files: this.#files };
  }

  mustDelay(arrivedMs: number): boolean {
    return this.#senders.mustDelay(this.#order.record, arrivedMs);
  }

  onRelease(): void {
    this.#senders.drawMark();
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
        this.#receiver = this.#startReceiver('receive', this.#onStatus, link);
        void this.#receiver.isGone.then(() => void (this.#receiver = undefined));
      } catch (error) {
        this.#onStatus({ problem: (error as Error).message });
        link.destroy();
      }
    };
  }

  get #isPrimary(): boolean {
    return this.#order.record.primary === this.#self;
  }

  get #claims(): readonly FolderClaim[] {
    return this.#allClaims.of(this.name);
  }

  get #isInUse(): boolean {
    return this.#claims.some(({ isOpen }) => isOpen);
  }

  get #owner(): Owner {
    const wanted = (this.#claims[0]?.task ?? this.#order.spec)?.isolation;
    const hasVolumes =
      existsSync(this.#files) && this.#isPrimary
        ? belongsToContainers(this.#files)
        : this.#order.record.hasVolumes || wanted === 'container';
    if (wanted !== undefined && wanted !== 'container') this.#isolation = wanted;

    return { app: partsOfDataName(this.name).app, isolation: hasVolumes ? 'container' : this.#isolation };
  }

  get #wanted(): string {
    return `${this.#order.record.term} ${this.#owner.isolation}`;
  }

  readonly #onStatus = ({ version = this.#version, commitsMs, filesMs, lacksRoom, problem = '' }: Status): void => {
    this.#version = version;
    if (lacksRoom) this.#lackedRoomMs = performance.now();
    if (commitsMs !== undefined && filesMs !== undefined) void this.#onCoverage({ commitsMs, filesMs });
    if (problem === this.#problem) return;

    this.#problem = problem;
    if (problem !== '') this.#log(`The folder cannot be copied: ${problem}`);
    this.#context.changed();
  };

  async #onCoverage(coverage: Coverage): Promise<void> {
    this.#coverage = coverage;

    const preserved = await this.#replaced.finish();
    if (preserved !== undefined) this.#log(`The files that the failover has replaced stay for a day in ${preserved}`);
  }

  #log(line: string): void {
    this.#context.log(this.name, Buffer.from(`${line}\n`));
  }

  #startReceiver(role: 'receive' | 'recover', onStatus: (status: Status) => void, link?: Duplex): ProcessGroup {
    const preserved = this.#replaced.openFor(this.#uid);
    const words = [role, this.#folder.own, ...(preserved === undefined ? [] : [preserved])];
    return startCopier(this.#context.machine, {
      owner: this.#owner,
      folder: this.#folder,
      words,
      link,
      preserved,
      onStatus,
    });
  }

  #startSender(
    link: Duplex,
    onStatus: (status: Status) => void,
    role: 'send' | 'send-once',
    paths: readonly string[],
  ): ProcessGroup {
    const group = startCopier(this.#context.machine, {
      owner: this.#owner,
      folder: this.#folder,
      words: [role, this.#folder.own, ...paths],
      link,
      onStatus: (status) =>
        status.mustSuspend === undefined ? onStatus(status) : this.#writers.request(link, status.mustSuspend),
    });

    void group.ended.then(() => this.#writers.request(link, false));
    return group;
  }

  async #supervise(): Promise<void> {
    // A step may wait for a restore or a link, so syncs have a timer of their own.
    const syncs = setInterval(() => this.#sync.tick(this.#isInUse), serverPollMs).unref();

    while (!this.#isOver) {
      const isDone = await this.#step().then(
        () => true,
        ({ message }: Error) => this.#onStatus({ problem: message }),
      );
      await this.#alarm.pause(isDone ? serverPollMs : 4 * dataRetryMs);
    }

    clearInterval(syncs);
    await this.#stopCopiers();
  }

  async #step(): Promise<void> {
    if (this.#prepared !== this.#wanted) {
      await this.#stopCopiers();
      if (this.#term !== this.#order.record.term) await this.#allClaims.evictAll(this.name);
      if (this.#isInUse) return;

      await this.#prepare();
    }

    if (!this.#isPrimary || this.#prepared !== this.#wanted) return;

    if (this.#order.isLeaving) await this.#allClaims.evictLastRuns(this.name);
    if (this.#order.record.isConverting) await this.#allClaims.evictAll(this.name);

    const { record, spec } = this.#order;
    await this.#fetcher.fetch(record, this.#repository, this.#owner);

    const seed = this.#claims.find((claim) => claim.seed !== undefined)?.seed;
    const isToCreate = record.isNew && !isRestoring(record) && !existsSync(this.#files);
    if (isToCreate && seed !== undefined) await this.#create(seed.path);

    const { mark } = this.#senders;
    if (mark !== this.#writtenMark) await replaceFile(this.#markFile, mark, this.#uid);
    this.#writtenMark = mark;
    if (!existsSync(this.#files) || this.#prepared !== this.#wanted) return;

    this.#engines.searchIfDue();

    const staysHere = record.pinnedBy !== undefined && (this.#isInUse || record.openFor !== '');
    if (staysHere) await this.#senders.stop();
    else await this.#senders.follow(record, spec === undefined && this.#claims.length === 0);
    await this.#backups.follow(this.#repository, spec !== undefined);
  }

  get #markFile(): string {
    return join(this.#folder.base, 'mark');
  }

  get #uid(): number | undefined {
    return this.#context.machine.uidOf(this.#owner);
  }

  /** Finishes an update that a crash or the new term has interrupted, and installs a restore. */
  async #prepare(): Promise<void> {
    const wanted = this.#wanted;
    const { record } = this.#order;
    const isPrimary = this.#isPrimary;
    await this.#folder.prepare(this.#uid);

    this.#onStatus(await runCopier((onStatus) => this.#startReceiver('recover', onStatus)));
    await this.#replaced.enter(record, this.#self);

    if (isPrimary) await this.#restorer.install(record, this.#replaced);
    else this.#backups.removeFiles();
    this.#restorer.removeLeftovers(isPrimary && isRestoring(record) ? record.restore : undefined);

    // Until the first search the state would say that the folder is not pinned.
    if (isPrimary && record.pinnedBy !== undefined) await this.#engines.search();

    this.#prepared = wanted;
    this.#term = record.term;
    this.#writtenMark = undefined;
    this.#context.changed();
  }

  async #create(seed: string | undefined): Promise<void> {
    const draft = join(this.#folder.base, 'draft');
    await remove(draft);
    await mkdir(draft, privateDirectoryMode);
    if (seed !== undefined) await cp(seed, draft, { recursive: true, verbatimSymlinks: true });
    if (this.#uid !== undefined) await handOver(draft, this.#uid);
    await publish(draft, this.#files);
    this.#context.changed();
  }

  async #stopCopiers(): Promise<void> {
    this.#prepared = undefined;
    await Promise.all([this.#receiver?.kill(), this.#senders.stop(), this.#backups.stop(), this.#fetcher.stop()]);
  }
}
