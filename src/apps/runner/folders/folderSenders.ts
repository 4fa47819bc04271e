import { randomBytes } from 'node:crypto';
import type { Duplex } from 'node:stream';
import type { Folder, FolderState } from '../../hosting/index.ts';
import { monotonicMs, type Status } from '../copier/index.ts';
import type { DataContext } from '../data/index.ts';
import type { ProcessGroup } from '../machine/index.ts';
import { CopyLink } from './copyLink.ts';
import { lateCommitsMs, lateFilesMs, requestLeadMsMax, takeoverFileLagMsMax } from './limits.ts';

type StartSender = (link: Duplex, onStatus: (status: Status) => void) => ProcessGroup;

/** The links from the primary of a folder to its copies, and how far each copy has come. */
export class FolderSenders {
  readonly #context: DataContext;
  readonly #startSender: StartSender;
  readonly #links = new Map<string, CopyLink>();
  /** The copies that were settled when their senders stopped. */
  #resting = new Set<string>();
  #bytes = 0;
  /** Changes whenever the last writer has ended. A copy is settled when it has covered the current mark. */
  mark = newMark();

  constructor(context: DataContext, startSender: StartSender) {
    this.#context = context;
    this.#startSender = startSender;
  }

  get settled(): readonly string[] {
    const covered = [...this.#links].flatMap(([peer, { mark }]) => (mark === this.mark ? [peer] : []));
    return [...new Set([...this.#resting, ...covered])];
  }

  /** Whether a copy that was complete once has not covered the mark yet. */
  get isBehind(): boolean {
    return [...this.#links.values()].some(({ mark }) => mark !== undefined && mark !== this.mark);
  }

  get problem(): string {
    return [...this.#links.values()].find(({ problem }) => problem !== '')?.problem ?? '';
  }

  get progress(): Pick<FolderState, 'linked' | 'late'> & Pick<FolderState['figures'], 'bytes' | 'lag' | 'fileLag'> {
    const nowMs = monotonicMs();
    const copies = [...this.#links].flatMap(([peer, { coverage, bytes }]) => {
      if (coverage === undefined) return [];
      return {
        peer,
        bytes,
        lag: Math.round(nowMs - coverage.commitsMs),
        fileLag: Math.round(nowMs - coverage.filesMs),
      };
    });
    this.#bytes = copies[0]?.bytes ?? this.#bytes;

    const linked = copies.filter(({ lag, fileLag }) => lag <= lateCommitsMs && fileLag <= takeoverFileLagMsMax);
    const late = copies.filter(({ lag, fileLag }) => lag > lateCommitsMs || fileLag > lateFilesMs);
    return {
      linked: linked.map(({ peer }) => peer),
      late: late.map(({ peer }) => peer),
      bytes: this.#bytes,
      lag: Object.fromEntries(copies.map(({ peer, lag }) => [peer, lag])),
      fileLag: Object.fromEntries(copies.map(({ peer, fileLag }) => [peer, fileLag])),
    };
  }

  /** KEEP-9: whether copies could take over, and none of them has confirmed a round from shortly before a request. */
  mustDelay({ current }: Folder, arrivedMs: number): boolean {
    const links = current.flatMap((peer) => this.#links.get(peer) ?? []);
    return links.length > 0 && links.every(({ confirmedMs }) => confirmedMs < arrivedMs - requestLeadMsMax);
  }

  drawMark(): void {
    this.mark = newMark();
    this.#resting.clear();
  }

  /** Senders run while an application has the folder, and otherwise until their copies have everything. */
  async follow({ id, term, primary, copies }: Folder, isIdle: boolean): Promise<void> {
    this.#resting = new Set(isIdle ? this.settled.filter((peer) => copies.includes(peer)) : []);

    const wanted = copies.filter((peer) => peer !== primary && !this.#resting.has(peer));
    for (const [peer, link] of this.#links) if (!wanted.includes(peer) && this.#links.delete(peer)) await link.stop();

    for (const peer of wanted.filter((one) => !this.#links.has(one))) {
      const link = new CopyLink({
        dial: () => this.#context.links.dial(peer, { purpose: 'folder', id, term }, { isResumable: true }),
        startSender: this.#startSender,
        changed: this.#context.changed,
      });
      this.#links.set(peer, link);
    }
  }

  async stop(): Promise<void> {
    const links = [...this.#links.values()];
    this.#links.clear();
    this.#resting.clear();

    await Promise.all(links.map((link) => link.stop()));
  }
}

function newMark(): string {
  return randomBytes(8).toString('hex');
}
