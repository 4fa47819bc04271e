import { assert } from '../../foundation/base/index.ts';
import type { CopyState, VolumeOrder, VolumeState } from '../hosting/index.ts';
import { noLineage } from './disk.ts';
import { DiskWatch } from './diskWatch.ts';
import { Follower } from './follower.ts';
import type { VolumeHost } from './host.ts';
import { LocalImage } from './localImage.ts';
import type { CopyReply, CopyRequest, Link } from './messages.ts';
import type { SparseDevice } from './points/pointStore.ts';
import { type Device, Primary } from './primary.ts';
import { TrialDevice } from './trialDevice.ts';

/** The value of `timeline` and `confirmed` while a copy has none. */
const none = 0;

/** The copy of a volume on one machine. It takes the role that the record gives it. */
export class VolumeCopy {
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #disk: DiskWatch;
  #order: VolumeOrder;
  #primary: Primary | undefined;
  #follower: Follower | undefined;
  /** The extents that the last trial has read. */
  #triedExtents: ReadonlySet<number> = new Set();

  /** No order may be older than one that this machine has followed before, also before a restart. */
  constructor(host: VolumeHost, order: VolumeOrder) {
    this.#host = host;
    this.#image = new LocalImage(host.disk, host.geometry);
    this.#disk = new DiskWatch(host.disk);
    this.#order = order;
    this.#enterTerm();
  }

  /** Whether the volume may be mounted here. A planned move waits until it is unmounted. */
  get isOpen(): boolean {
    return this.#primary?.restartCheck.isRunning === false && !this.#order.record.isMoving;
  }

  get state(): VolumeState {
    const { record, version } = this.#order;
    const primary = this.#primary;

    return {
      lineage: this.#hasLineage ? record.lineage : noLineage,
      term: record.term,
      role: this.#role,
      timeline: primary !== undefined || this.#follower?.isWhole ? record.term : none,
      standbys: primary?.standbys ?? [],
      confirmed: primary?.isConfirmed ? version : none,
      isOpen: this.isOpen,
      problem: this.#problem ?? '',
      ...(primary?.scrub.hasDispute && { isDisputed: true }),
      ...(primary?.isChecked === false && { isUnchecked: true }),
      ...(primary?.recovery.awaitedPeer && { awaitedPeer: primary.recovery.awaitedPeer }),
      ...(primary?.slowPeers.length && { slowPeers: primary.slowPeers }),
      ...(this.#image.isRejected && { defect: 'rejected' }),
      ...(!this.#hasLineage && { formerLineage: this.#image.durableLineage }),
      ...(!this.#hasData && { lacksData: true }),
      figures: { bytes: this.#image.stamps.size * this.#host.geometry.regionBytes },
    };
  }

  /** Reads the volume as a file system does, so without damage that another copy can undo (VOL-12). */
  get reader(): SparseDevice {
    assert(this.#primary !== undefined, 'VOL-12: only a primary reads the volume');

    return this.#primary;
  }

  follow(order: VolumeOrder): void {
    const isNewTerm = order.record.term !== this.#order.record.term;
    this.#order = order;

    if (isNewTerm) this.#enterTerm();
    else this.#primary?.follow(order);
  }

  /** VOL-13: returns the device on which the file system is checked before each mount. `source`: another state of it. */
  beginTrial(onFull: () => void, source?: Pick<Device, 'read'>): Device {
    assert(this.#primary !== undefined, 'VOL-13: only a primary is checked');

    const trial = new TrialDevice(source ?? this.#primary, this.#host.geometry, onFull);
    this.#triedExtents = trial.readExtents;
    this.#primary.setChecked(false);

    return trial;
  }

  /**
   * The trial has found errors. VOL-14: the copy may still be repaired and mounted if most copies have the same ones.
   * Otherwise it is rejected. `done` is not called after the end of the term.
   */
  judgeErrors(isMountable: boolean, done: (isShared: boolean) => void): void {
    assert(this.#primary !== undefined, 'VOL-14: only a primary compares the copies');

    this.#primary.compare(this.#triedExtents, (isShared) => {
      this.#image.setRejected(!isShared || !isMountable);
      done(isShared);
    });
  }

  /**
   * The caller has checked the file system. VOL-5: that takes all that it finds for durable, also writes that an earlier
   * mount has not flushed.
   */
  mount(done: (device: Device) => void): void {
    const primary = this.#primary;
    assert(primary !== undefined && this.isOpen, 'VOL-5: only an open volume is mounted');

    this.#triedExtents = new Set();
    this.#image.setRejected(false);
    primary.setChecked(true);

    primary.flush(() => done(primary));
  }

  /** Takes a link that the primary of `term` has opened. VOL-2: that of any other term is refused. */
  accept(term: number, link: Link<CopyReply, CopyRequest>): void {
    const { record } = this.#order;
    if (term !== record.term) return link.close();
    if (this.#disk.isStalled) return link.close();

    this.#follower?.close();
    this.#follower = new Follower(this.#host, this.#image, link, record.lineage);
  }

  /** Called every `volumeTickMs`. */
  tick(): void {
    this.#disk.tick();
    this.#primary?.tick();
  }

  /** Ends its role and its links. */
  close(): void {
    this.#primary?.close();
    this.#follower?.close();
    this.#primary = undefined;
    this.#follower = undefined;
  }

  get #hasData(): boolean {
    const { lineage, origin } = this.#order.record;
    const own = this.#image.lineage;

    return own !== noLineage && (own === lineage || own === origin);
  }

  get #hasLineage(): boolean {
    return this.#image.durableLineage === this.#order.record.lineage;
  }

  get #problem(): string | undefined {
    if (this.#disk.isStalled) return 'its disk does not answer';

    const cannotLead = this.#order.record.primary === this.#host.peer && this.#primary === undefined;
    return cannotLead ? 'its image is missing or incomplete' : undefined;
  }

  /** A copy in a repair stays a standby, because it can return to the state before. */
  get #role(): CopyState['role'] {
    const { primary, isMoving } = this.#order.record;
    if (this.#problem !== undefined) return 'failed';
    if (primary !== this.#host.peer) return this.#hasLineage ? 'standby' : 'copying';

    return isMoving && !this.#host.isInUse() ? 'stopped' : 'primary';
  }

  /** VOL-2: the links of the last term end before anything else happens. */
  #enterTerm(): void {
    this.close();

    const { primary, lineage, origin } = this.#order.record;
    if (primary !== this.#host.peer || !(this.#hasData || origin === 'new')) return;

    this.#image.promote(lineage);
    this.#primary = new Primary(this.#host, this.#image, this.#order);
  }
}
