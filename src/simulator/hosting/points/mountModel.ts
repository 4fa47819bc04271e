import {
  type FolderRestore,
  pendingReversalOf,
  type RepositoryOrder,
  type VolumeOrder,
  type VolumeState,
} from '../../../apps/hosting/index.ts';
import { VolumeHold } from '../../../apps/runner/volumes/index.ts';
import { PointKeeper, type PointLayer, volumeTickMs } from '../../../apps/volume/index.ts';
import type { PostgresModel } from '../../models/index.ts';
import { stateOfRound } from '../backups/backupModel.ts';
import type { DiskSpace } from '../diskSpace.ts';
import { copyMsMax, diskBytes, volumeBackupMs } from '../limits.ts';
import type { Surroundings } from '../machine.ts';
import { waitFor } from '../waitFor.ts';
import { type VolumeChange, VolumeContent } from './volumeContent.ts';

export interface MountModelInit {
  /** The open primary, and its log. */
  readonly server: PostgresModel;
  readonly log: readonly number[];
  readonly world: Surroundings;
  readonly space: DiskSpace;
}

type HoldParts = ConstructorParameters<typeof VolumeHold>;

const ignore = (): void => undefined;

/** Models a volume during one mount, with its backups. The real `VolumeHold` and `PointKeeper` take its points. */
export class MountModel {
  readonly term: number;
  /** The id of the reversal with which it has begun. */
  readonly reversal: string | undefined;
  readonly content: VolumeContent;
  readonly #init: MountModelInit;
  readonly #keeper: PointKeeper;
  readonly #hold: VolumeHold;
  readonly #timer: NodeJS.Timeout;
  #order: VolumeOrder;
  #isMounted = false;
  #isClosed = false;
  #lacksPoint = false;
  /** Writes wait while a point holds them. */
  #holdCount = 0;
  #fetch: { readonly id: string; readonly dueMs: number } | undefined;
  #installed: VolumeState['installed'];
  #backupMs = 0;
  #dueMs: number | undefined;

  constructor(init: MountModelInit, order: VolumeOrder) {
    const reversal = pendingReversalOf(order.record);
    this.term = order.record.term;
    this.reversal = reversal?.id;
    this.content = new VolumeContent(init.log, init.world.ledger.volumeChanges);
    this.#init = init;
    this.#order = order;

    this.#keeper = new PointKeeper(this.#newLayer(), order, ignore);
    this.#hold = this.#newHold();
    this.#timer = setInterval(() => this.#tick(), volumeTickMs);
    void this.#mount(reversal?.point);
  }

  get state(): Partial<VolumeState> {
    const points = [...this.content.points.keys()];
    if (!this.#isMounted) return { points };

    const isFetched = this.#fetch !== undefined && performance.now() >= this.#fetch.dueMs;
    return {
      points,
      figures: { bytes: 0, points: this.content.pointBytes },
      hasFiles: true,
      hold: this.#hold.stateWith(this.#keeper.hold),
      reverted: this.reversal,
      fetched: isFetched ? { id: this.#fetch!.id } : undefined,
      installed: this.#installed,
      repository: this.#dueMs === undefined ? undefined : stateOfRound(this.#dueMs),
    };
  }

  /** Whether instances may use the files. */
  get isOpen(): boolean {
    const { record } = this.#order;
    const isReplacing = record.restore?.phase === 'installing' || pendingReversalOf(record) !== undefined;

    return this.#isMounted && !this.#isClosed && !record.isNew && !isReplacing;
  }

  /** Whether the record has given up the reversal whose point is gone. */
  get hasFailed(): boolean {
    return this.#lacksPoint && pendingReversalOf(this.#order.record) === undefined;
  }

  get isHolding(): boolean {
    return this.#holdCount > 0;
  }

  follow(order: VolumeOrder): void {
    const { restore } = order.record;
    this.#order = order;
    this.#keeper.follow(order);
    if (!this.#isMounted) return;

    this.#hold.follow(order.record);
    if (restore?.phase === 'installing' && this.content.installed !== restore.id) void this.#install(restore);
    else if (restore?.phase === 'installing') void this.#confirm(restore.id);

    if (restore?.phase !== 'fetching') this.#fetch = undefined;
    else if (this.#fetch?.id !== restore.id)
      this.#fetch = { id: restore.id, dueMs: performance.now() + Math.random() * copyMsMax };
  }

  step(repository: RepositoryOrder | undefined): void {
    if (!this.isOpen || repository?.dueMs === undefined || performance.now() < this.#backupMs) return;

    this.#backupMs = performance.now() + volumeBackupMs;
    this.#dueMs = repository.dueMs;
    this.#init.world.backups.saveFolder(this.#order.record, this.content.files, repository);
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
  }

  /** Returns the entry of a change; undefined if the primary has stopped. */
  begin(change?: VolumeChange): number | undefined {
    const entry = this.#isClosed ? undefined : this.#init.server.commit();
    if (entry !== undefined && change !== undefined) this.#init.world.ledger.volumeChanges.set(entry, change);

    this.content.update();
    return entry;
  }

  /** Resolves with true when the named standby has the entry, and with false after the end of the mount. */
  async flush(entry: number | undefined): Promise<boolean> {
    const { ledger } = this.#init.world;

    while (entry !== undefined && !this.#isClosed)
      if (
        await waitFor(
          () => ledger.acknowledgementOf(entry),
          () => !this.#isClosed,
        )
      )
        return true;

    return false;
  }

  #tick(): void {
    const { world, space } = this.#init;
    world.pointBytes = Object.values(this.content.pointBytes).reduce((sum, bytes) => sum + bytes, 0);

    this.#keeper.tick({ freeBytes: space.freeBytes, totalBytes: diskBytes });
  }

  /** A point that is gone cannot be mounted. The record learns that from the report. */
  async #mount(point: string | undefined): Promise<void> {
    this.#lacksPoint = point !== undefined && !this.content.points.has(point);
    if (this.#lacksPoint) return;

    this.#isMounted = await this.flush(this.begin(point === undefined ? undefined : { kind: 'revert', point }));
    if (this.#isMounted) this.follow(this.#order);
  }

  #install({ id, snapshot }: FolderRestore): Promise<void> {
    this.begin({ kind: 'install', restore: id, files: this.#init.world.backups.readFolder(snapshot.id) });

    return this.#confirm(id);
  }

  async #confirm(id: string): Promise<void> {
    if (await this.flush(this.begin())) this.#installed = { id };
  }

  async #take(point: string, done: (release: () => void) => void): Promise<void> {
    this.#holdCount++;

    if (await this.flush(this.begin({ kind: 'take', point }))) done(() => this.#holdCount--);
  }

  /** It has only the members that the keeper uses. */
  #newLayer(): PointLayer {
    const { content } = this;

    const layer: Partial<PointLayer> = {
      get points() {
        return [...content.points.keys()];
      },
      get bytes() {
        return content.pointBytes;
      },
      take: (point, done) => void this.#take(point, done),
      remove: (points) => void this.begin({ kind: 'remove', points }),
    };
    return layer as PointLayer;
  }

  #newHold(): VolumeHold {
    const { content } = this;
    const process: Partial<HoldParts[0]['process']> = { takePoint: (_record, id) => this.#keeper.take(id) };

    const files: Partial<HoldParts[1]> = {
      hasChangedSince: async (point) => content.points.get(point) !== content.files,
      notePoint: async () => void (await this.flush(this.begin())),
      sync: async () => undefined,
    };
    return new VolumeHold({ process, context: { changed: ignore } } as HoldParts[0], files as HoldParts[1]);
  }
}
