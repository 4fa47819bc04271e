import { addAbortListener } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type LocalStoreRecord,
  needsLocalStores,
  presenceIn,
  type StoreBase,
  storeBasesWith,
  writeRoomBytesMin,
} from '../../../apps/hosting/index.ts';
import { type Key, levelFor } from '../../../foundation/base/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import { refusalIn } from '../../../management/httpApi/client/index.ts';
import { systemHeader } from '../../../management/httpApi/index.ts';
import { databaseOfKey, prefixOfDatabase } from '../../../store/command/index.ts';
import { storePrefixOf, systemRecords } from '../../../store/records/index.ts';
import { receiveStoreFiles, sendStoreFiles } from '../../backupFiles/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { asClause, type Scratch } from '../repository/index.ts';
import { localArchiverAbsentMs, localCollectMs, localRetryMs, localRetryMsMax } from './limits.ts';
import { LocalStoreArchiver, type LocalStoreArchiverInit } from './localStoreArchiver.ts';
import { storePointsIn, tidyLocalStores } from './localStoreRetention.ts';

export interface LocalStoresInit extends LocalStoreArchiverInit {
  readonly scratch: Scratch;
  /** Whether an application has a store, as far as this peer knows. */
  hasStores(): boolean;
}

/** The keys of one store at one moment. */
export interface LocalKeysQuery {
  readonly store: string;
  readonly atMs: number;
  readonly version: number;
}

const { apps, localStores } = systemRecords;

/** The local backups of the stores of applications, as one peer takes part in them (docs/internals/change-log.md). */
export class LocalStores {
  /** As of the last read. */
  record: LocalStoreRecord | undefined;
  readonly #init: LocalStoresInit;
  readonly #archiver: LocalStoreArchiver;
  readonly #saving = new Backoff(localRetryMs, localRetryMsMax);
  readonly #tidying = new Backoff();
  /** The end of the last work on the files. Such work takes turns. */
  #turn: Promise<unknown> = Promise.resolve();
  /** On the monotonic clock: the last regular collection and clean-up, and when the archiver was last fit. */
  #savedMs = Number.NEGATIVE_INFINITY;
  #tidiedMs = Number.NEGATIVE_INFINITY;
  #fitMs = performance.now();

  constructor(init: LocalStoresInit) {
    this.#init = init;
    this.#archiver = new LocalStoreArchiver(init);
  }

  /** The spools must keep the changes after this version. */
  get savedVersion(): number {
    const { bases = [], current, lacksRoom } = this.record ?? {};
    if (this.record === undefined || lacksRoom) return Number.POSITIVE_INFINITY;

    return bases.find(({ id }) => id === current)?.toVersion ?? 0;
  }

  /** Returns whether the record was read. */
  async read(): Promise<boolean> {
    const found = await this.#init.root.records.get(localStores);
    if (found.ok) this.record = found.value;

    return found.ok;
  }

  /** Called after each read. `isUrgent`: a restore point waits. */
  async reconcile(isUrgent = false): Promise<void> {
    const { peer, signal, hasStores, folder } = this.#init;
    const nowMs = performance.now();
    if (isUrgent || hasStores()) await this.#takeOverIfDue(isUrgent);

    const { archiver, current, problem, bases = [] } = this.record ?? {};
    const isDue = current === undefined || problem !== undefined || nowMs - this.#savedMs >= localCollectMs;
    if (archiver === peer && isDue) this.#saving.start('', signal, () => this.#saveRegularly());

    const hasBases = bases.some((base) => base.peer === peer) || existsSync(folder);
    if (hasBases && nowMs - this.#tidiedMs >= localCollectMs) this.#tidying.start('', signal, () => this.#tidy());
  }

  /** Resolves when the local backups have all changes up to now. Returns the base backup with those, or throws. */
  async saveNow(signal: AbortSignal): Promise<StoreBase> {
    if (!(await this.read())) throw new Error(unreachable);

    const archiver = this.record?.archiver;
    if (archiver === undefined) throw new Error('the stores have no local backup yet');
    if (archiver === this.#init.peer) await untilAborted(this.saveHere(), signal);
    else await (await this.#ask(archiver, '/local-stores/save', { method: 'POST', signal })).text();

    const base = (await this.read()) ? this.record?.bases.find(({ id }) => id === this.record!.current) : undefined;
    if (base === undefined) throw new Error('the stores have no current local backup');
    return base;
  }

  saveHere(): Promise<void> {
    return this.#inTurn(() => this.#archiver.save());
  }

  /** Writes the keys into a new folder, which `readStoreFiles` reads. Throws if no peer that answers has them. */
  async fetch(query: LocalKeysQuery, directory: string, signal: AbortSignal): Promise<void> {
    const { peer: self, root, scratch } = this.#init;
    const peers = presenceIn((await root.state()).view);
    const base = storeBasesWith(this.record, query.version).findLast(({ peer }) => peers.get(peer));
    if (base === undefined)
      throw new Error(`no peer that answers has a local backup of ${query.store} for that moment`);

    const search = new URLSearchParams({ store: query.store, at: String(query.atMs), version: String(query.version) });
    const bytes =
      base.peer === self
        ? await this.keysHere(query, signal)
        : (await this.#ask(base.peer, `/local-stores/keys?${search}`, { signal })).body!;

    await receiveStoreFiles(bytes, directory, (count) => scratch.requireRoom(count));
  }

  /** Returns the keys from a base backup on this peer, for `receiveStoreFiles`. They stay until the signal aborts. */
  async keysHere({ store, atMs, version }: LocalKeysQuery, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const { peer, scratch } = this.#init;
    const target = join(await scratch.keep(signal), 'keys');
    const prefix = storePrefixOf(store);
    const selects = (key: Key): boolean => key.startsWith(prefixOfDatabase(databaseOfKey(key)) + prefix);
    const beforeWrite = (bytes: number): Promise<void> =>
      scratch.requireRoom(bytes).then(() => signal.throwIfAborted());

    await this.#inTurn(async () => {
      await this.read();
      const base = storeBasesWith(this.record, version).findLast((one) => one.peer === peer);
      if (base === undefined) throw new Error(`${peer} has no local backup of ${store} for that moment`);

      await this.#archiver.folderOf(base.id).replay({ atMs, lastVersion: version, target, beforeWrite, selects });
    });
    return sendStoreFiles(target);
  }

  /** The next archiver needs a base backup, so the present one gets the time for a restart. */
  async #takeOverIfDue(isUrgent: boolean): Promise<void> {
    const { peer, root, scratch } = this.#init;
    const { view, versions } = await root.state();
    const before = this.record;
    const isFit = before !== undefined && presenceIn(view).get(before.archiver) === true && !before.lacksRoom;
    if (isFit) this.#fitMs = performance.now();

    const isDue = before === undefined || isUrgent || performance.now() - this.#fitMs > localArchiverAbsentMs;
    if (isFit || !isDue || before?.archiver === peer || versions.level < levelFor.requiredPoints) return;

    const hasRoom = await scratch.requireRoom(writeRoomBytesMin).then(
      () => true,
      () => false,
    );
    if (!hasRoom && before !== undefined) return;

    await root.records.transact(async (tx) => {
      const record = await tx.get(localStores);
      if (record?.archiver === before?.archiver) tx.put(localStores, { archiver: peer, bases: record?.bases ?? [] });
    });
    await this.read();
  }

  async #saveRegularly(): Promise<void> {
    const beganMs = performance.now();
    if (this.#init.hasStores() || !(await this.#endIfUnused())) await this.saveHere();

    this.#savedMs = beganMs;
    await this.read();
  }

  /** Returns whether it has ended the local backups, because neither an application nor a point has a store. */
  async #endIfUnused(): Promise<boolean> {
    const ended = await this.#init.root.records.transact(async (tx) => {
      const hasStores = [...(await tx.list(apps)).values()].some(needsLocalStores);
      const isUsed =
        hasStores || (await storePointsIn(tx)).length > 0 || (await tx.list(systemRecords.workflows)).size > 0;
      if (!isUsed) tx.delete(localStores);

      return !isUsed;
    });

    return ended.ok && ended.value;
  }

  async #tidy(): Promise<void> {
    const { peer, folder, root } = this.#init;
    const { view } = await root.state();
    if (view === undefined) return;

    await this.#inTurn(() => tidyLocalStores({ peer, folder, records: root.records, peers: presenceIn(view) }));
    this.#tidiedMs = performance.now();
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work);
    this.#turn = done.catch(() => undefined);

    return done;
  }

  async #ask(name: string, path: string, request: { method?: 'POST'; signal: AbortSignal }): Promise<Response> {
    const { entry } = this.#init;
    const { peers, systemId } = await entry.status();
    const peer = peers.find((one) => one.name === name && one.status === 'alive' && one.http !== '');
    const silence = new Error(`${name}, which has the local backups of the stores, does not answer`);
    if (peer === undefined) throw silence;

    const response = await entry.fetch(peer, path, { ...request, headers: { [systemHeader]: systemId } }).catch(() => {
      request.signal.throwIfAborted();
      throw silence;
    });
    if (!response.ok) throw new Error(asClause(await refusalIn(response)));
    return response;
  }
}

/** The work goes on for others. */
async function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  using _listener = addAbortListener(signal, () => reject(signal.reason));

  work.then(resolve, reject);
  await promise;
}
