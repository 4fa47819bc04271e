import { attempt } from '../../../foundation/base/index.ts';
import {
  isRestoring,
  partsOfDataName,
  pendingReversalOf,
  pointBytesOf,
  type RepositoryOrder,
  type VolumeOrder,
  type VolumeState,
} from '../../hosting/index.ts';
import { type DataContext, msUntilPoll } from '../data/index.ts';
import { FolderBackups, type FolderClaim, type FolderClaims, RestoreFetcher } from '../folders/index.ts';
import { isContainerId, type Owner } from '../machine/index.ts';
import type { VolumeUser } from '../workload/index.ts';
import { copiedFilesOf } from './conversionLeftovers.ts';
import { DirtyPages } from './dirtyPages.ts';
import { exportPauseMs } from './limits.ts';
import { Mount } from './mounts/mount.ts';
import { restoreTargetIn } from './restoreTarget.ts';
import { SnapshotSource } from './snapshotSource.ts';
import { VolumeFiles } from './volumeFiles.ts';
import { VolumeHold } from './volumeHold.ts';
import type { VolumeProcess } from './volumeProcess.ts';
import { fileSystemBytesOn, VolumeSpace } from './volumeSpace.ts';

export interface VolumeParts {
  readonly context: DataContext;
  readonly process: VolumeProcess;
  readonly claims: FolderClaims;
}

const rootUid = 0;

/** The work of a primary during one mount: it fills, restores and backs up the folder, and limits its space. */
export class MountedVolume {
  readonly mount: Mount;
  readonly files: VolumeFiles;
  readonly hold: VolumeHold;
  /** The id of the reversal with which this mount has begun. */
  readonly reversal: string | undefined;
  readonly #parts: VolumeParts;
  readonly #space: VolumeSpace;
  readonly #dirtyPages: DirtyPages;
  readonly #backups: FolderBackups;
  readonly #fetcher: RestoreFetcher;
  #order: VolumeOrder;
  #watch: NodeJS.Timeout | undefined;
  #installed: VolumeState['installed'];
  #lastExport: Promise<unknown> = Promise.resolve();
  #nextExportMs = 0;
  #openExports = 0;
  /** The user who can reach the files; undefined while they change hands. */
  #admittedUid: number | undefined;

  constructor(parts: VolumeParts, order: VolumeOrder) {
    const { context, process } = parts;
    const { record } = order;
    this.#parts = parts;
    this.#order = order;

    const reversal = pendingReversalOf(record);
    this.reversal = reversal?.id;
    this.mount = new Mount(process, record, 'live', reversal?.point);
    this.files = new VolumeFiles(context, this.mount);
    this.hold = new VolumeHold(parts, this.files);
    this.#space = new VolumeSpace(context, this.mount);
    this.#dirtyPages = new DirtyPages(context.machine, this.mount);
    this.#fetcher = new RestoreFetcher(
      context,
      record,
      restoreTargetIn(this.files, parts, () => this.#containers),
    );

    const snapshots = new SnapshotSource(context, {
      mount: this.mount,
      live: this.files,
      space: this.#space,
      newSnapshot: () => new Mount(process, record, 'snapshot'),
      isolation: () => this.#owner.isolation,
      containers: () => this.#containers,
      log: (line) => this.#log(line),
    });
    this.#backups = new FolderBackups(context, record, snapshots);
  }

  /** A step that fails together with its mount says nothing about a restore, and is repeated. */
  get state(): Partial<VolumeState> {
    if (this.mount.signal.aborted) return {};

    const { figures, hold } = this.#copyState;

    return {
      hasFiles: this.files.uid !== undefined,
      hold: this.hold.stateWith(hold),
      reverted: this.files.uid === undefined ? undefined : this.reversal,
      isFull: this.#space.shortage !== undefined,
      shortage: this.#space.shortage,
      figures: { ...figures, usage: this.#space.usage },
      fetched: this.#fetcher.fetched,
      installed: this.#installed,
      repository: this.#backups.state,
    };
  }

  /** Whether the files are those of containers; undefined while there are none. */
  get belongsToContainers(): boolean | undefined {
    return this.files.uid === undefined ? undefined : isContainerId(this.files.uid);
  }

  isOpenTo(claim: FolderClaim): boolean {
    return !this.mount.signal.aborted && this.#admittedUid === this.#uidOf(claim);
  }

  /** `undoFile`: `e2fsck` repairs the file system, and saves there what it overwrites. */
  async open(undoFile: string | undefined): Promise<void> {
    await this.mount.open(fileSystemBytesOn(this.#parts.context.stores), undoFile);

    this.#updateSpace();
    this.#fitDirtyPages();
    this.#scheduleLook();

    await this.files.inspect();
  }

  /** One of the two steps of a conversion. A new mount lies between them, so that the second reads the device. */
  async convert(step: 'copy' | 'verify'): Promise<void> {
    const source = copiedFilesOf(this.#parts.context.stores, this.#order.record);

    await (step === 'copy' ? this.files.copyDraft(source) : this.files.acceptDraft(source));
  }

  /** Does what is due. Rejects if the volume fails. */
  async step(order: VolumeOrder, repository: RepositoryOrder | undefined): Promise<void> {
    const { record, spec } = order;
    this.#order = order;
    this.#fitDirtyPages();
    if (isRestoring(record)) this.#updateSpace();

    await this.#fetcher.fetch(record, repository, this.#owner);
    await this.#installRestore();
    await this.#createFolder();
    if (this.files.uid === undefined) return;

    await this.#admitUser();
    if (record.restore !== undefined && performance.now() >= this.#nextExportMs) this.#exportReplaced();
    await this.#backups.follow(repository, spec !== undefined);
  }

  /** Its users have their time to stop, unless their writes can no longer arrive. */
  async close(): Promise<void> {
    this.#admittedUid = undefined;

    const evicted = this.#parts.claims.evictAll(this.#order.record.name, this.mount.signal.aborted ? 0 : undefined);
    await Promise.all([evicted, this.#backups.stop(), this.#fetcher.stop()]);

    clearTimeout(this.#watch);
    await this.mount.close();
  }

  get #copyState(): VolumeState {
    return this.#parts.process.stateOf(this.#order.record.id);
  }

  /** A restore has two sets of files in the volume, and neither it nor a conversion fails because of the limit. */
  get #isReplacingFiles(): boolean {
    const { record } = this.#order;

    return record.former !== undefined || isRestoring(record) || this.#openExports > 0;
  }

  get #claims(): readonly FolderClaim[] {
    return this.#parts.claims.of(this.#order.record.name);
  }

  get #containers(): readonly VolumeUser[] {
    return this.#claims.flatMap(({ container }) => container ?? []);
  }

  get #owner(): Owner {
    const { app } = partsOfDataName(this.#order.record.name);
    if (this.belongsToContainers) return { app, isolation: 'container' };

    return { app, isolation: this.#order.spec?.isolation === 'none' ? 'none' : 'any' };
  }

  #uidOf({ task }: FolderClaim): number {
    return this.#parts.context.machine.uidOf(task) ?? rootUid;
  }

  #scheduleLook(): void {
    this.#watch = setTimeout(() => this.#look(), msUntilPoll()).unref();
  }

  #look(): void {
    this.#scheduleLook();
    this.mount.checkErrors();

    // The mount may have ended a moment ago.
    attempt(() => this.#updateSpace());
  }

  /** The kernel refuses a guaranteed share if other devices have taken all. */
  #fitDirtyPages(): void {
    attempt(() => this.#dirtyPages.fitTo(this.#claims.map(({ task }) => task)));
  }

  #updateSpace(): void {
    const state = this.#copyState;
    const taken = { imageBytes: state.figures.bytes - pointBytesOf(state), pointBytes: this.#parts.process.pointBytes };

    this.#space.update(taken, this.#order.spec?.keepLimitBytes, this.#isReplacingFiles);
  }

  async #createFolder(): Promise<void> {
    const { record } = this.#order;
    if (this.files.uid !== undefined || !record.isNew || record.wasLost || isRestoring(record)) return;

    const claim = this.#claims.find(({ seed }) => seed !== undefined);
    if (claim === undefined) return;

    await this.files.create(claim.seed?.path, this.#uidOf(claim));
    this.#parts.context.changed();
  }

  async #admitUser(): Promise<void> {
    const claim = this.#claims.find(({ hasVolumes }) => hasVolumes === this.belongsToContainers);
    if (claim === undefined || this.isOpenTo(claim) || this.#claims.some(({ isOpen }) => isOpen)) return;

    const uid = this.#uidOf(claim);
    this.#admittedUid = undefined;
    await this.files.openTo(uid, !claim.hasVolumes);
    this.#admittedUid = uid;
  }

  async #installRestore(): Promise<void> {
    const { name, restore } = this.#order.record;
    if (restore?.phase !== 'installing' || this.#installed?.id === restore.id) return;

    this.#admittedUid = undefined;
    await Promise.all([this.#parts.claims.evictAll(name), this.#backups.stop()]);

    const isInstalled = await this.files.install(restore);
    this.#installed = { id: restore.id, ...(!isInstalled && { problem: 'a takeover has lost the restored files' }) };
    this.#nextExportMs = 0;
    this.#parts.context.changed();
  }

  #exportReplaced(): void {
    this.#nextExportMs = performance.now() + exportPauseMs;

    const run = async (): Promise<void> => {
      for (const place of await this.files.exportReplaced())
        this.#log(`The folder was restored. Its former files stay for a day in ${place}`);
    };

    this.#openExports++;
    this.#lastExport = this.#lastExport
      .then(run)
      .catch(({ message }: Error) => this.#log(`The files that a restore has replaced stay in the volume: ${message}`))
      .finally(() => this.#openExports--);
  }

  #log(line: string): void {
    this.#parts.context.log(this.#order.record.name, Buffer.from(`${line}\n`));
  }
}
