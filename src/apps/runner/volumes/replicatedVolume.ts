import { setTimeout as pause } from 'node:timers/promises';
import { attempt } from '../../../foundation/base/index.ts';
import {
  noPeer,
  pendingReversalOf,
  type RepositoryOrder,
  type Reversal,
  type VolumeOrder,
  type VolumeState,
} from '../../hosting/index.ts';
import { Alarm, msUntilPoll } from '../data/index.ts';
import { type ClaimedFolder, type FolderClaim, otherKindReason, Workspace } from '../folders/index.ts';
import { linkRetryMs } from '../links/index.ts';
import { retireFormerFolder } from './conversionLeftovers.ts';
import { FileSystemCheck } from './fileSystemCheck.ts';
import { mountRetryMs, standbyPollMs } from './limits.ts';
import { MountedVolume, type VolumeParts } from './mountedVolume.ts';
import { WriterFence } from './writerFence.ts';

/** The copy of a volume on this machine, as the runner sees it. It is mounted while this peer is its primary. */
export class ReplicatedVolume implements ClaimedFolder {
  readonly name: string;
  readonly isVolume = true;
  readonly #parts: VolumeParts;
  readonly #self: string;
  readonly #alarm = new Alarm();
  readonly #ended: Promise<void>;
  #order: VolumeOrder;
  #repository: RepositoryOrder | undefined;
  #check: FileSystemCheck | undefined;
  #mounted: MountedVolume | undefined;
  #fence: WriterFence | undefined;
  /** The term in which a conversion has copied the files. */
  #copiedTerm: number | undefined;
  #problem: string | undefined;
  #isOver = false;

  constructor(parts: VolumeParts, order: VolumeOrder, self: string) {
    this.name = order.record.name;
    this.#parts = parts;
    this.#order = order;
    this.#self = self;

    this.#passOrderOn();
    this.#ended = parts.context.machine.isAlone.then(() => this.#supervise());
  }

  get state(): VolumeState {
    const copy = this.#parts.process.stateOf(this.#order.record.id);
    const ofMount = this.#mounted?.mount.term === copy.term ? this.#mounted.state : undefined;

    return { ...copy, ...ofMount, mountProblem: this.#problem };
  }

  follow(order: VolumeOrder, repository: RepositoryOrder | undefined): void {
    const before = this.#order;
    this.#order = order;
    this.#repository = repository;

    if (order.record.term !== before.record.term) this.#problem = undefined;
    if (order.isLeaving !== before.isLeaving) this.#alarm.ring();

    const fields = ['version', 'scrubEveryMs', 'leastFreeBytes', 'keepsProtected'] as const;
    const hasNews = fields.some((field) => order[field] !== before[field]);
    if (hasNews) this.#passOrderOn();
    this.#followHold();
  }

  /** Waits up to `waitMs` for the last writes. */
  async stop(waitMs = 0): Promise<void> {
    this.#isOver = true;
    this.#check?.cancel();
    this.#alarm.ring();

    const timeout = setTimeout(() => this.#mounted?.mount.disconnect(), waitMs);
    await this.#ended;
    clearTimeout(timeout);

    await this.#parts.process.drop(this.#order.record.id);
  }

  /** No task writes to a volume that the record calls new, because such a one may be formatted. */
  admit(claim: FolderClaim): { readonly files: string } | { readonly reason: string } {
    const { primary, isNew, restore } = this.#order.record;
    const mounted = this.#mounted;
    if (primary !== this.#self) return { reason: `it waits for its folder, which is on ${primary}` };
    if (mounted?.belongsToContainers === !claim.hasVolumes) return { reason: otherKindReason };

    const isReady = this.#isMountValid && !isNew && restore?.phase !== 'installing' && this.#reversal === undefined;
    if (!isReady || !mounted?.isOpenTo(claim) || !this.#parts.claims.isNext(this.name, claim)) {
      if (this.#problem === undefined) this.#alarm.ring();
      return { reason: this.#problem ?? 'it waits for its folder' };
    }

    claim.isOpen = true;
    return { files: mounted.files.path };
  }

  /** VOL-19: a new primary would lack what a request writes now. */
  mustDelay(): boolean {
    return this.#mayBeReplaced;
  }

  onRelease(): void {
    this.#alarm.ring();
  }

  /** A named standby without a link may have taken over. */
  get #mayBeReplaced(): boolean {
    const { id, primary, sync } = this.#order.record;
    if (primary !== this.#self) return true;

    return sync !== noPeer && !this.#parts.process.stateOf(id).standbys.includes(sync);
  }

  get #mayMount(): boolean {
    const { id, term, isMoving } = this.#order.record;
    const copy = this.#parts.process.stateOf(id);
    // A primary can hand the volume over only after its check.
    const isLeft = this.#order.isLeaving && !copy.isUnchecked && this.#parts.claims.of(this.name).length === 0;

    return !this.#isOver && !isLeft && !isMoving && copy.isOpen && copy.term === term;
  }

  get #isMountValid(): boolean {
    const mount = this.#mounted?.mount;

    const isOutdated = this.#reversal !== undefined && this.#reversal.id !== this.#mounted?.reversal;

    return this.#mayMount && mount?.term === this.#order.record.term && !mount.signal.aborted && !isOutdated;
  }

  get #reversal(): Reversal | undefined {
    return pendingReversalOf(this.#order.record);
  }

  /** It does not wait for a step, which may take long. */
  #followHold(): void {
    if (this.#isMountValid && this.#mounted!.files.uid !== undefined) this.#mounted!.hold.follow(this.#order.record);
  }

  #passOrderOn(): void {
    this.#parts.process.follow(this.#self, this.#order, () => {
      this.#check?.cancel();
      this.#alarm.ring();
    });
    this.#alarm.ring();
  }

  async #supervise(): Promise<void> {
    // A crash may have left them.
    for (const purpose of ['check', 'restore'] as const)
      void new Workspace(this.#parts.context, purpose, this.#order.record).remove();

    while (!this.#isOver) {
      const { term } = this.#order.record;

      try {
        await this.#step();
        await this.#alarm.pause(this.#mayMount ? msUntilPoll() : standbyPollMs);
      } catch (error) {
        const isOwnFailure = this.#mayMount && term === this.#order.record.term;
        if (isOwnFailure) this.#setProblem((error as Error).message);

        await this.#unmount();
        await pause(isOwnFailure ? mountRetryMs : linkRetryMs);
      }
    }

    await this.#unmount();
  }

  async #step(): Promise<void> {
    const { context, claims } = this.#parts;
    if (!this.#isMountValid) await this.#unmount();

    // On a full disk they stay where they are for now.
    const place = attempt(() => retireFormerFolder(context, this.#order.record));
    if (place !== undefined) this.#log(`The folder was converted. Its former files stay for a day in ${place}`);
    if (!this.#mayMount) return;

    const mounted = this.#mounted ?? (await this.#mount());
    if (!this.#isMountValid) return;
    if (this.#order.record.former !== undefined) return this.#convert(mounted);
    if (this.#order.isLeaving) await claims.evictLastRuns(this.name);

    this.#followHold();
    await mounted.step(this.#order, this.#repository);
    this.#setProblem(undefined);
  }

  async #convert(mounted: MountedVolume): Promise<void> {
    const { term } = mounted.mount;
    if (mounted.files.uid !== undefined) return;
    if (this.#copiedTerm === term) return mounted.convert('verify');

    await mounted.convert('copy');
    this.#copiedTerm = term;
    await this.#unmount();
  }

  async #mount(): Promise<MountedVolume> {
    // The check holds only for the term of this order.
    const order = this.#order;
    const undoFile = order.record.isNew ? undefined : await this.#checkFileSystem();

    const mounted = new MountedVolume(this.#parts, order);
    this.#mounted = mounted;
    this.#fence = new WriterFence({
      mayBeReplaced: () => this.#mayBeReplaced,
      claims: () => this.#parts.claims.of(this.name),
    });
    mounted.mount.signal.addEventListener('abort', () => this.#alarm.ring());

    await mounted.open(undoFile);
    this.#parts.context.changed();
    return mounted;
  }

  async #checkFileSystem(): Promise<string | undefined> {
    this.#check = new FileSystemCheck(this.#parts, this.#order.record, this.#reversal?.point);

    try {
      return await this.#check.run();
    } finally {
      this.#check = undefined;
    }
  }

  async #unmount(): Promise<void> {
    if (this.#mounted === undefined) return;

    const { aborted, reason } = this.#mounted.mount.signal;
    if (aborted && this.#problem === undefined) this.#log(`The volume is unmounted, because ${reason.message}.`);

    await this.#mounted.close();
    this.#fence?.close();
    this.#mounted = undefined;
    this.#parts.context.changed();
  }

  #setProblem(problem: string | undefined): void {
    if (problem === this.#problem) return;

    this.#problem = problem;
    if (problem !== undefined) this.#log(`The volume cannot be used: ${problem}`);
    this.#parts.context.changed();
  }

  #log(line: string): void {
    this.#parts.context.log(this.name, Buffer.from(`${line}\n`));
  }
}
