import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import { uploadPauseMs } from '../../../management/backup/index.ts';
import type { Origin } from '../../backupFiles/index.ts';
import type { Scratch, SystemRepository } from '../repository/index.ts';
import { asClause, type ChangesRecord, closedVersionOf, hasBase, newChain } from '../repository/index.ts';
import { ChangeCollector, type CollectorInit } from './changeCollector.ts';
import { ChangeSeries } from './changeSeries.ts';
import { newChainPauseMs } from './limits.ts';

export interface ChangeUploadsInit extends CollectorInit {
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
  readonly log: Log;
  /** The folder for caches and scratch files. */
  readonly folder: string;
}

const gap = 'no peer has all changes since the last upload';

/** The job of the manager: it uploads the changes of the store about once a minute. */
export class ChangeUploads {
  readonly #init: ChangeUploadsInit;
  readonly #folder: string;
  readonly #backoff = new Backoff();
  #series: ChangeSeries | undefined;
  /** A crash may have left the folder. */
  #hasFolder = true;
  /** By the monotonic clock: when the last attempt that succeeded began, the last upload, and the last chain. */
  #collectedMs = -Infinity;
  #uploadedMs = -Infinity;
  #newChainMs = -Infinity;
  /** The sequence number of the last backup of the store that this peer has begun. */
  #baseSequence = 0;

  constructor(init: ChangeUploadsInit) {
    this.#init = init;
    this.#folder = join(init.folder, 'series');
  }

  async reconcile(order: RepositoryOrder): Promise<void> {
    const { repository, peer, signal } = this.#init;
    const { changes } = repository.record ?? {};
    if (changes === undefined) {
      await repository.update((record) => ({ changes: record.changes ?? newChain(undefined) }));
      return;
    }

    const { chain, progress, wantedVersion = 0 } = changes;
    const isWanted = wantedVersion > closedVersionOf(changes);
    if (progress === undefined || (!isWanted && performance.now() - this.#collectedMs < uploadPauseMs(true))) return;

    const onFailure = (reason: string) =>
      this.#update(chain, () => ({ problem: `on peer ${peer}, ${asClause(reason)}` }));
    this.#backoff.start(`${chain} ${wantedVersion}`, signal, () => this.#save(order, changes, isWanted), onFailure);
  }

  /** BACKUP-6: later uploads must follow this backup, whose number a wrong clock may have put far ahead. */
  onBaseBegin(sequence: number): void {
    this.#baseSequence = sequence;
  }

  /** The first backup of the store in a chain says where that begins. */
  async onBase(chain: number, origin: Origin): Promise<void> {
    const stored = await this.#update(chain, ({ progress = origin }) => ({ progress }));
    if (!stored.ok) throw new Error(stored.error);
  }

  /** Frees the disk of a peer that is not the manager. */
  async release(): Promise<void> {
    if (!this.#hasFolder || this.#backoff.running !== undefined) return;

    this.#series = undefined;
    this.#hasFolder = false;
    this.#collectedMs = -Infinity;
    await rm(this.#folder, { recursive: true, force: true }).catch(() => undefined);
  }

  async #save(order: RepositoryOrder, changes: ChangesRecord, isWanted: boolean): Promise<void> {
    const { repository, signal } = this.#init;
    const beganMs = performance.now();
    const savedMs = Date.now();
    const series = await this.#seriesFor(order, changes);

    const isComplete = await new ChangeCollector(this.#init, series.progress).collect((chunk) =>
      series.add(chunk).catch((error) => {
        this.#series = undefined;
        throw error;
      }),
    );

    const isDue = isComplete && (isWanted || beganMs - this.#uploadedMs >= uploadPauseMs(false));
    const mustUpload = series.hasChanges || isDue;
    if (mustUpload) {
      await series.upload(repository.open(order, signal), this.#baseSequence);
      this.#uploadedMs = beganMs;

      const { ranges, closedVersion } = series.progress;
      await this.#update(series.chain, (stored) =>
        closedVersion >= closedVersionOf(stored) ? { progress: ranges } : {},
      );
    }

    if (!isComplete) return this.#beginChain(series.chain);

    const times = mustUpload ? { savedMs, uploadedMs: savedMs } : { savedMs };
    await this.#update(series.chain, () => ({ problem: undefined, ...(hasBase(repository.record) && times) }));
    this.#collectedMs = beganMs;
  }

  /** Another manager may have gone on meanwhile. */
  async #seriesFor({ system }: RepositoryOrder, changes: ChangesRecord): Promise<ChangeSeries> {
    const { chain, progress } = changes;
    const open = this.#series;
    if (open?.chain === chain && open.savedVersion >= closedVersionOf(changes) && !open.isFull) return open;

    const requireRoom = (bytes: number) => this.#init.scratch.requireRoom(bytes);
    this.#series = undefined;
    this.#hasFolder = true;
    this.#uploadedMs = -Infinity;
    this.#series = await ChangeSeries.begin({ folder: this.#folder, system, chain, progress: progress!, requireRoom });
    return this.#series;
  }

  async #beginChain(chain: number): Promise<void> {
    if (performance.now() - this.#newChainMs < newChainPauseMs) throw new Error(gap);

    this.#newChainMs = performance.now();
    this.#init.log.note('warn', 'backup', () => `The whole store is saved again, because ${gap}.`);
    await this.#init.repository.update(({ changes }) =>
      changes?.chain === chain ? { changes: newChain(changes) } : {},
    );
  }

  #update(
    chain: number,
    change: (stored: ChangesRecord) => Partial<ChangesRecord>,
  ): ReturnType<SystemRepository['update']> {
    return this.#init.repository.update(({ changes }) =>
      changes?.chain === chain ? { changes: { ...changes, ...change(changes) } } : {},
    );
  }
}
