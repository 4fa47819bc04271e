import { hash, randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { absentVolume, noPeer, roomBytesMin, type VolumeOrder, type VolumeState } from '../../hosting/index.ts';
import { type Device, TrialDevice, VolumeCopy, type VolumeHost } from '../../volume/index.ts';
import { StoreFolder } from '../data/index.ts';
import { Attachment } from './attachment.ts';
import { DamageLog } from './damageLog.ts';
import { blocksName, CopyFiles, preserveOtherLineage, setAsideIfIncomplete } from './disk/copyFiles.ts';
import { FileDisk } from './disk/fileDisk.ts';
import type { HostSpace } from './disk/hostSpace.ts';
import { checksumOf } from './disk/sectorChecksums.ts';
import type { Snapshot } from './disk/snapshot.ts';
import { isZero } from './disk/zeros.ts';
import { diskRetryMs, geometry, hostReserveBytes } from './limits.ts';
import { type CopyLinks, type FollowerLink, type Greeting, unmountedBytes } from './links/copyLinks.ts';
import { LostSectors } from './lostSectors.ts';
import type { AttachOrder, BlockReport, BlockSettings, JudgeOrder, PointOrder } from './messages.ts';
import { ServedPoints } from './servedPoints.ts';

export interface CopyContext extends Pick<BlockSettings, 'self' | 'stores'> {
  readonly links: CopyLinks;
  readonly space: HostSpace;
  report(report: BlockReport): void;
  /** Reports the states at once, if they have changed. */
  reportChanges(): void;
}

const fullProblem = 'its disk is nearly full';

/** The copy of one volume in the volume process: the protocol, with its files, links and devices. */
export class ServedCopy {
  readonly attachments = new Set<Attachment>();
  readonly #context: CopyContext;
  readonly #base: string;
  readonly #damage: DamageLog;
  readonly #lost: LostSectors;
  #order: VolumeOrder;
  /** Undefined while the files are being opened or closed. */
  #running: { readonly copy: VolumeCopy; readonly disk: FileDisk; readonly files: CopyFiles } | undefined;
  /** On the primary, from its first attachment in a term. */
  #points: ServedPoints | undefined;
  #lastChange: Promise<void>;
  #link: FollowerLink | undefined;
  #openProblem: string | undefined;
  #allocatedBytes = 0;
  #isDeleted = false;
  /** It has followed a primary, so the regions that were dirty at its start have checksums again. */
  #wasCompared = false;
  isClosing = false;

  constructor(context: CopyContext, order: VolumeOrder) {
    this.#context = context;
    this.#order = order;
    this.#base = new StoreFolder(context.stores, order.record).base;
    this.#damage = new DamageLog(this.#base, (line) => this.#log(line));
    this.#lost = new LostSectors(order.record.id);
    this.#lastChange = this.#open();
  }

  get state(): VolumeState {
    if (this.#running === undefined) return absentVolume(this.#openProblem);

    const { copy, disk, files } = this.#running;
    const state: VolumeState = {
      ...(this.#isDeleted && { defect: 'deleted' }),
      ...(this.#wasCompared && files.hasChecksums && { hasChecksums: true }),
      ...copy.state,
      incident: this.#damage.incident,
      ...this.#points?.state,
      figures: { bytes: this.#allocatedBytes, points: this.#points?.bytes },
    };
    if (state.role === 'failed') return { ...state, problem: disk.failure?.message ?? state.problem };

    // The named standby has all flushed writes, and may still take over.
    return this.#context.space.isFull && !this.#isNeeded ? { ...state, role: 'failed', problem: fullProblem } : state;
  }

  follow(order: VolumeOrder): void {
    if (order.record.term !== this.#order.record.term) this.#disconnect('another peer has taken the volume over');

    const isNewLineage = order.record.lineage !== this.#order.record.lineage;
    this.#order = order;
    this.#isDeleted = this.#running?.files.isDeleted ?? false;
    if (this.#running !== undefined) this.#running.files.term = order.record.term;

    if (isNewLineage && this.#mustFormat && this.#running !== undefined) this.#lastChange = this.#reopen();
    else this.#running?.copy.follow(order);
    this.#points?.follow();
  }

  tick(): void {
    if (this.#running?.files.hasShrunk) this.#lastChange = this.#reopen();
    this.#running?.copy.tick();
    this.#points?.tick();

    for (const one of this.attachments)
      if (one.order.source !== 'live' && one.order.point !== undefined && !this.#points?.has(one.order.point))
        one.disconnect('its restore point was removed');

    const { isFull, freeBytes } = this.#context.space;
    if (isFull) this.#link?.close();
    if (freeBytes >= hostReserveBytes.snapshot) return;

    for (const one of this.attachments) if (one.order.source === 'snapshot') one.disconnect(fullProblem);
  }

  measure(): void {
    this.#allocatedBytes = this.#running?.disk.allocatedBytes ?? 0;
    this.#isDeleted = this.#running?.files.isDeleted ?? false;
    this.#damage.onHeartbeat();
    this.#points?.measure();

    const { role, timeline, term } = this.state;
    if (role !== 'standby' || timeline !== term) return;

    this.#wasCompared = true;
    // Only the greeting of a new link says whether the primary is still mounted.
    if (this.#isDeleted && this.#isSpare) this.#link?.close();
  }

  /** Returns false if it cannot take the link now. */
  accept({ term, bytes }: Greeting, link: FollowerLink): boolean {
    if (this.#running === undefined || term !== this.#order.record.term) return false;

    if (this.state.role === 'failed' || this.#context.space.isFull) {
      if (this.#isBetterRemade(bytes)) this.#lastChange = this.#remake(this.state.problem);
      return false;
    }

    // VOL-17: deleted files are intact while they are open, so they serve until the volume can spare them.
    if (this.#isDeleted && this.#isSpare && bytes !== unmountedBytes) {
      this.#lastChange = this.#remake('its files were deleted');
      return false;
    }

    this.#link = link;
    this.#running.copy.accept(term, link);
    return true;
  }

  /** Resolves when the device is free again. */
  async attach(order: AttachOrder): Promise<void> {
    const { copy, disk } = this.#running ?? {};
    if (!copy?.isOpen || order.term !== this.#order.record.term) return;

    const attachment = new Attachment(order, this.#lost, this.#context.report);
    this.attachments.add(attachment);

    const points = this.#pointsOf(copy);
    if (order.source === 'live') await attachment.run(liveDeviceOf(attachment, copy, points));
    else if (order.source === 'trial') await attachment.run(trialDeviceOf(attachment, copy, points));
    else if (order.point !== undefined) await attachment.run(pointDeviceOf(attachment, points));
    else await attachSnapshot(attachment, disk!.takeSnapshot(copy.reader));
    this.attachments.delete(attachment);
  }

  takePoint({ term, point }: PointOrder): void {
    if (term === this.#order.record.term && this.#isMounted) this.#points?.take(point);
  }

  judge({ id, term, isMountable }: JudgeOrder): void {
    const copy = this.#running?.copy;
    if (!copy?.isOpen || term !== this.#order.record.term) return;

    copy.judgeErrors(isMountable, (isShared) => this.#context.report({ kind: 'judged', id, isShared }));
  }

  async close(): Promise<void> {
    this.isClosing = true;

    await this.#lastChange;
    await this.#closeFiles();
  }

  #pointsOf(copy: VolumeCopy): ServedPoints {
    const { space, reportChanges: changed } = this.#context;
    const host = { space, changed, order: () => this.#order, log: (line: string) => this.#log(line) };

    this.#points ??= new ServedPoints(copy.reader, host);
    return this.#points;
  }

  get #mustFormat(): boolean {
    const { primary, origin } = this.#order.record;
    return primary === this.#context.self && origin === 'new';
  }

  get #isPrimaryInUse(): boolean {
    const { sync, isAlone } = this.#order.record;
    return sync !== noPeer || isAlone;
  }

  /** Whether the record says that other copies have all its writes. */
  get #isSpare(): boolean {
    return this.state.lineage === this.#order.record.lineage && !this.#isNeeded && this.#isPrimaryInUse;
  }

  get #isMounted(): boolean {
    return [...this.attachments].some(({ order, isConnected }) => order.source === 'live' && isConnected);
  }

  get #isNeeded(): boolean {
    const { primary, sync, next } = this.#order.record;
    return [primary, sync, next].includes(this.#context.self);
  }

  /**
   * A copy that fills its disk cannot learn that files were deleted, and one with a bad sector cannot be compared.
   * A size that fits proves that the primary has mounted.
   */
  #isBetterRemade(primaryBytes: number): boolean {
    const { isFull, freeBytes } = this.#context.space;
    const isStuck = isFull || this.#running?.disk.failure?.code === 'EIO';
    const wouldFit = primaryBytes + roomBytesMin < freeBytes + this.#allocatedBytes;

    return isStuck && wouldFit && this.#isSpare;
  }

  async #remake(reason: string): Promise<void> {
    this.#log(`The copy on ${this.#context.self} is made again: ${reason}`);

    await this.#closeFiles();
    await rm(join(this.#base, blocksName, 'image')).catch(() => undefined);
    await this.#open();
  }

  async #reopen(): Promise<void> {
    await this.#closeFiles();
    await this.#open();
  }

  async #openFiles(): Promise<CopyFiles> {
    if (this.#mustFormat) preserveOtherLineage(this.#base, this.#order.record.lineage);

    const place = setAsideIfIncomplete(this.#base);
    if (place !== undefined)
      this.#log(
        `The copy on ${this.#context.self} has shrunk or lost its stamps. Its rest stays for a day in ${place}`,
      );

    return CopyFiles.open(this.#base);
  }

  async #open(): Promise<void> {
    for (; !this.isClosing; await pause(diskRetryMs)) {
      const files = await this.#openFiles().catch((error: Error) => error);
      this.#openProblem = files instanceof Error ? files.message : undefined;
      if (files instanceof Error) continue;

      files.term = this.#order.record.term;
      files.onDropped = (place) =>
        this.#log(`The blocks that a repair has overwritten exceed the limits, and were removed from ${place}`);
      files.onSetAside = (place) =>
        this.#log(`The blocks that a forced takeover has replaced stay for a day in ${place}`);

      const disk = new FileDisk(files, () => this.#context.space.releaseSpare());
      this.#running = { files, disk, copy: new VolumeCopy(this.#hostWith(disk), this.#order) };
      return this.measure();
    }
  }

  async #closeFiles(): Promise<void> {
    const { copy, disk } = this.#running ?? {};
    this.#running = undefined;
    this.#disconnect('the copy is closed');

    copy?.close();
    await disk?.close();
  }

  #hostWith(disk: FileDisk): VolumeHost {
    const { self, links } = this.#context;
    const { id } = this.#order.record;

    return {
      peer: self,
      geometry,
      disk,
      dial: (peer, term) =>
        links.dial(peer, { id, term, bytes: this.#isMounted ? disk.allocatedBytes : unmountedBytes }),
      digest: (bytes) => (isZero(bytes) ? 'zeros' : hash('sha256', bytes, 'base64')),
      checksum: checksumOf,
      newId: () => randomBytes(8).toString('hex'),
      isInUse: () => [...this.attachments].some(({ isConnected }) => isConnected),
      onDamage: (peer, extent) => this.#damage.onRepair(peer, extent * geometry.extentBytes),
      onLoss: ({ offset }, bytes) => {
        this.#damage.onLoss(self, offset, bytes);
        return this.#lost.mark;
      },
      hasLostSector: (bytes) => this.#lost.isIn(bytes),
      onRestartCheck: (findings) => this.#damage.onRestartCheck(self, findings),
    };
  }

  #disconnect(problem: string): void {
    this.#points = undefined;
    for (const attachment of this.attachments) attachment.disconnect(problem);
  }

  #log(line: string): void {
    this.#context.report({ kind: 'log', name: this.#order.record.name, line });
  }
}

async function liveDeviceOf({ order }: Attachment, copy: VolumeCopy, points: ServedPoints): Promise<Device> {
  await new Promise((resolve) => copy.mount(resolve));

  return points.mount(order.point);
}

async function trialDeviceOf(attachment: Attachment, copy: VolumeCopy, points: ServedPoints): Promise<Device> {
  const view = await points.viewOf(attachment.order.point);
  if (!attachment.isConnected) throw new Error('its check has ended');

  return copy.beginTrial(() => attachment.disconnect('its check would change too much'), view);
}

/** The replay of its journal stays in memory. */
async function pointDeviceOf(attachment: Attachment, points: ServedPoints): Promise<Device> {
  const view = await points.viewOf(attachment.order.point);

  return new TrialDevice(view!, geometry, () => attachment.disconnect('its mount would change too much'));
}

async function attachSnapshot(attachment: Attachment, taken: Promise<Snapshot>): Promise<void> {
  const watched = taken.then((snapshot) => {
    snapshot.onClose = (problem) => attachment.disconnect(problem);
    return snapshot;
  });

  await attachment.run(watched);
  watched.then((snapshot) => snapshot.close()).catch(() => undefined);
}
