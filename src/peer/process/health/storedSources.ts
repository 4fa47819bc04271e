import type { Result } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import { emptySources, type StoredObservation, unknownSources } from '../../health/index.ts';
import type { RepositoryService } from '../backupRounds/index.ts';
import type { BackupStatus } from '../backups/index.ts';
import type { Root } from '../core/root.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { LongOperations } from '../longOperations/index.ts';
import type { AppLoops, LoopAdmin } from '../loops/index.ts';
import { Tokens } from '../security/index.ts';
import type { Sources } from '../sources/index.ts';
import type { CachedReport } from '../status/index.ts';
import type { HostedStreams } from '../video/index.ts';
import { storedSourceMsMax } from './limits.ts';

/** The services whose records conditions depend on. */
export interface RecordReaders {
  readonly root: Root;
  readonly status: CachedReport;
  readonly apps: HostedApps;
  readonly backups: BackupStatus;
  readonly repository: RepositoryService;
  readonly streams: HostedStreams;
  readonly appLoops: AppLoops;
  readonly loops: LoopAdmin;
  readonly longOperations: LongOperations;
  readonly sources: Sources;
}

/** Reads the sources of the health table that are in the store. Concurrent callers share one read. */
export class StoredSources {
  readonly #peer: RecordReaders;
  readonly #folder: { readonly format: number };
  #last: Promise<StoredObservation> | undefined;
  /** Infinity during a read. */
  #readMs = 0;

  constructor(peer: RecordReaders, folder: { readonly format: number }) {
    this.#peer = peer;
    this.#folder = folder;
  }

  get(ageMsMax: number): Promise<StoredObservation> {
    if (this.#last !== undefined && performance.now() - this.#readMs < ageMsMax) return this.#last;

    this.#readMs = Number.POSITIVE_INFINITY;
    this.#last = this.#read().finally(() => {
      this.#readMs = performance.now();
    });
    return this.#last;
  }

  async #read(): Promise<StoredObservation> {
    const peer = this.#peer;
    const { cells, reservedCell, featureLevel, backups: lastBackups } = await peer.status.get();

    // After a restart the format of the folder tells the level sooner than other peers do.
    const hasRecords = Math.max(featureLevel, this.#folder.format - 1) >= levelFor.reservedCell;
    if (reservedCell === undefined && cells.length > 0 && !hasRecords) return emptySources;
    if (reservedCell === undefined || reservedCell.survivesFailuresNow < 0)
      return { ...unknownSources, backups: lastBackups };

    const readingUpdates = valueIn(peer.longOperations.updates.list());
    const readingOrders = withTimeLimit(peer.apps.certificates.orders(), storedSourceMsMax);
    const readingSources = valueIn(peer.sources.list());
    const [all, backups, repository, certificates, tokens, dns, streams, components, quarantines, workflows] =
      await Promise.all([
        valueIn(peer.apps.list()),
        withTimeLimit(peer.backups.read(), storedSourceMsMax),
        valueIn(peer.repository.report()),
        withTimeLimit(peer.apps.certificates.list(true), storedSourceMsMax),
        valueIn(new Tokens(peer.root.records).list()),
        valueIn(peer.apps.readDns()),
        valueIn(peer.streams.admin.list()),
        valueIn(peer.appLoops.countFailing()),
        valueIn(peer.loops.quarantines()),
        valueIn(peer.longOperations.listWorkflows()),
      ]);

    // The cached status must not contradict this read.
    if (JSON.stringify(peer.backups.report) !== JSON.stringify(lastBackups)) peer.status.clear();

    // The failures of a rehearsal are its result, and no problem of the system.
    const apps = all?.filter(({ isRehearsal }) => !isRehearsal);
    const updates = await readingUpdates;
    // A new condition during an upgrade would count as a fault of the new version.
    const certificateOrders = featureLevel < levelFor.safeDefaults ? 'off' : await readingOrders;
    return {
      apps,
      backups,
      repository,
      certificates,
      certificateOrders,
      tokens,
      dns,
      streams,
      components,
      quarantines,
      workflows,
      updates,
      sources: await readingSources,
    };
  }
}

async function valueIn<T>(reading: Promise<Result<T, string>>): Promise<T | undefined> {
  const result = await withTimeLimit(reading, storedSourceMsMax);
  return result?.ok ? result.value : undefined;
}
