import { type Key, levelFor, shellWord } from '../../../foundation/base/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import { Repository } from '../../../management/backup/repository/index.ts';
import {
  type Address,
  type Content,
  callableKeyOf,
  decoded,
  isEmpty,
  isRestorable,
  labelOf,
  noContent,
  outlastsRestore,
  RangeKeys,
  restoredValue,
  stampOfRestore,
  storedComponent,
} from '../../../sdk/appSdk/core/index.ts';
import { lastTimeUpTo, lastVersionAt } from '../../../store/state/index.ts';
import { type Damage, type FetchedStore, readStoreFiles, StoreRefusal } from '../../backupFiles/index.ts';
import { counted } from '../../health/index.ts';
import { saveChangesNow } from '../changeLog/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import type { Root } from '../core/root.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { Scratch } from '../repository/index.ts';
import {
  closedVersionOf,
  newChain,
  noRepository,
  type SystemRepository,
  type UnfinishedRestore,
  unfinishedIn,
  withUnfinished,
} from '../repository/index.ts';
import { readRecord, replaceComponent } from './componentRestore.ts';
import { withRestoreLock } from './restoreLock.ts';
import type { RestoreRequest } from './restoreRequest.ts';
import { writeRows } from './rowWriter.ts';
import { fetchSavedStore } from './savedStore.ts';
import { StoreSpace } from './storeSpace.ts';
import { appOfStore, StoreUser } from './storeUser.ts';

export interface StoreRestoreInit {
  readonly root: Root;
  readonly apps: HostedApps;
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
  readonly signal: AbortSignal;
  /** Shows the operator a sentence. */
  say(text: string): Promise<void>;
}

/** A restore has failed after it had begun to write. Its message is complete. */
export class PartialRestore extends Error {}

/** Brings a store, or one component in it, back to a time. Throws the reason why it has changed nothing. */
export async function restoreStore(init: StoreRestoreInit, request: RestoreRequest): Promise<void> {
  const { root, scratch } = init;
  if (!(await reachesLevel(root, levelFor.changeLog)))
    throw new Error('some peers run an earlier version. Upgrade them first');

  const { store, target } = request;
  const app = 'store' in target ? appOfStore(target.store) : undefined;
  let restore: StoreRestore | undefined;

  try {
    await withRestoreLock(root.records, { store, app }, (requireLock) =>
      scratch.use(0, (folder) => {
        restore = new StoreRestore({ ...init, folder, requireLock }, request);
        return restore.run();
      }),
    );
  } finally {
    await restore?.startApp();
  }
}

interface Locked extends StoreRestoreInit {
  /** For scratch files. */
  readonly folder: string;
  requireLock(): void;
}

class StoreRestore {
  readonly #init: Locked;
  readonly #request: RestoreRequest;
  readonly #source: StoreSpace;
  #hasMetDamage = false;
  /** The restored keys have timers or messages of components. */
  #hasWork = false;
  /** The application that a restore has stopped, while its store is whole. */
  #toStart: StoreUser | undefined;

  constructor(init: Locked, request: RestoreRequest) {
    this.#init = init;
    this.#request = request;
    this.#source = new StoreSpace(init.root.bridge, request.store, init.requireLock);
  }

  run(): Promise<void> {
    const { target } = this.#request;
    return 'store' in target ? this.#restoreStore(target.store) : this.#restoreComponent(target.from, target.to);
  }

  /** It works only after the lock has ended. */
  async startApp(): Promise<void> {
    const user = this.#toStart;
    if (user === undefined) return;

    await user.change('start').catch(({ message }: Error) => Promise.reject(new PartialRestore(message)));
    await this.#init.say(`${user.app} starts again.`);
  }

  async #restoreStore(name: string): Promise<void> {
    const { root, apps, say, requireLock } = this.#init;
    const space = new StoreSpace(root.bridge, name, requireLock);
    const user = new StoreUser(apps, space);
    if (!(await user.hasStore()))
      throw new Error(`there is no store ${name}. selfman apps lists the services, and --as restores into one of them`);

    const directory = await this.#fetch((key) => this.#source.has(key));
    const isBlank = await readStoreFiles(directory)
      .next()
      .then(({ done }) => done);
    const owner = new StoreUser(apps, this.#source);
    if (isBlank && (!(await owner.hasStore()) || (await owner.isNewerThan(this.#request.atMs))))
      throw new Error(`there was no store ${this.#source.name} at that time`);

    await this.#requireUndo();
    const earlier = unfinishedIn(this.#init.repository.record).find(({ store }) => store === name);
    const isRunning = await user.isRunning();
    const wasRunning = isRunning || (earlier?.wasRunning ?? false);
    const mark = await this.#quiesce(user, isRunning);

    // While the application was stopped, nothing but the interrupted restore has changed the store.
    const undoMs = earlier?.wasRunning && !isRunning ? earlier.undoMs : lastTimeUpTo(mark);
    await say(`To undo this restore: selfman backups restore --store ${name} --at ${textOf(undoMs)}`);
    if (earlier !== undefined && earlier.undoMs !== undoMs)
      await say(`An interrupted restore had replaced the state of ${textOf(earlier.undoMs)}.`);

    this.#toStart = undefined;
    await this.#replaceKeys(space, directory, mark, { store: name, undoMs, wasRunning });

    const repeatsWork = this.#hasWork && name !== this.#source.name;
    if (repeatsWork)
      await say(`Warning: the copy has timers or messages of ${this.#source.name}, which would run again.`);

    if (wasRunning && !repeatsWork) this.#toStart = user;
    else if (user.app !== undefined) await say(`${user.app} is stopped. To start it: selfman apps start ${user.app}`);
  }

  async #replaceKeys(space: StoreSpace, directory: string, mark: number, restore: UnfinishedRestore): Promise<void> {
    const { repository, say } = this.#init;
    const { name } = space;
    const noteUnfinished = async (unfinished?: UnfinishedRestore): Promise<void> => {
      const stored = await repository.update((record) => withUnfinished(record, name, unfinished));
      if (!stored.ok) throw new Error(stored.error);
    };

    try {
      await noteUnfinished(restore);
      await space.clear(outlastsRestore);
      const keys = await writeRows(space, this.#rowsFor(space, readStoreFiles(directory), stampOfRestore(mark)));
      await noteUnfinished();
      await say(
        `${name} is restored to ${textOf(this.#request.atMs)}, with ${counted(keys, 'key')}. Databases, folders and other stores keep their later changes.`,
      );
    } catch (error) {
      throw new PartialRestore(`${name} has only some of its keys: ${(error as Error).message}. Run the command again`);
    }
  }

  /** Stops all use of a store, and saves it as it is then (BACKUP-13). Returns the version of that state. */
  async #quiesce(user: StoreUser, isRunning: boolean): Promise<number> {
    if (isRunning) {
      await this.#init.say(`Stopping ${user.app}.`);
      await user.change('stop');
      this.#toStart = user;
    }

    await user.whenUnused();
    return this.#saveNow();
  }

  async *#rowsFor(target: StoreSpace, rows: AsyncIterable<Row>, stamp: string): AsyncGenerator<Row> {
    for await (const row of rows) {
      const name = row.key.toString('latin1', this.#source.prefix.length);
      const key = Buffer.from(target.prefix + name, 'latin1');
      const isOfLibrary = !row.database && !('of' in row);
      if ((row.expiresAtMs ?? Infinity) <= Date.now() || (isOfLibrary && !isRestorable(name))) continue;

      const part = isOfLibrary ? callableKeyOf(name)?.part : undefined;
      this.#hasWork ||= part === 'due' || part === 'message';

      yield isOfLibrary ? { ...row, key, value: Buffer.from(restoredValue(name, row.value, stamp)) } : { ...row, key };
    }
  }

  async #restoreComponent(from: Address, to: Address): Promise<void> {
    const { say } = this.#init;
    const space = this.#source;
    const isCopy = from.name !== to.name;
    const saved = await this.#fetchContent(from);

    const hasPresent = !isEmpty((await readRecord(space, to)).stored?.content ?? noContent);
    const isKnown = !isEmpty(saved) || (!isCopy && hasPresent);
    if (!isKnown) throw new Error(`${space.name} had no ${labelOf(from)} at that time`);

    await this.#requireUndo();
    const undoMs = await replaceComponent(space, to, isCopy ? { ...saved, timers: [] } : saved);

    await say(
      `${labelOf(to)} is restored to ${textOf(this.#request.atMs)}${isEmpty(saved) ? ', when it had no state' : ''}.`,
    );
    if (isCopy && hasPresent) await say(`Warning: ${labelOf(to)} had a state of its own, which this has replaced.`);
    for (const text of warningsOf(saved, isCopy)) await say(text);
    await say(
      `To undo this restore: selfman backups restore --store ${space.name} --component ${shellWord(`${to.type}/${to.name}`)} --at ${textOf(undoMs)}`,
    );
  }

  async #fetchContent(address: Address): Promise<Content> {
    const record = this.#source.prefix + RangeKeys.of(address).record(address.name);

    for await (const row of readStoreFiles(await this.#fetch((key) => key === record)))
      if ('value' in row) return decoded(storedComponent, row.value)?.content ?? noContent;
    return noContent;
  }

  /** Returns the folder with the selected keys of that time. */
  async #fetch(selects: (key: Key) => boolean): Promise<string> {
    const { repository, say } = this.#init;
    const { atMs } = this.#request;
    await repository.read();

    const isSaved = (version: number): boolean => lastVersionAt(atMs) <= version;
    if (!isSaved(closedVersionOf(repository.record?.changes)) && !isSaved(await this.#saveNow()))
      throw new Error(`${textOf(atMs)} is in the future`);

    await say(`Reading the backups of ${this.#source.name} up to ${textOf(atMs)}.`);
    const outcome = await this.#read(atMs, selects);
    if (outcome.damage !== undefined) await this.#onDamage(outcome.damage);
    if (outcome instanceof StoreRefusal) throw outcome;

    return outcome.directory;
  }

  #read(atMs: number, selects: (key: Key) => boolean): Promise<FetchedStore | StoreRefusal> {
    const { repository, scratch, signal, folder } = this.#init;
    const { order } = repository;
    if (order?.dueMs === undefined) throw new Error(noRepository);

    return fetchSavedStore({
      repository: new Repository(order.access, { cache: order.cache, signal }),
      system: order.system,
      atMs,
      scratch: folder,
      beforeWrite: (bytes) => scratch.requireRoom(bytes).then(() => signal.throwIfAborted()),
      selects,
    });
  }

  /** No later time of its chain could be restored, so the present chain ends there. */
  async #onDamage({ text, chain }: Damage): Promise<void> {
    const { repository, say } = this.#init;
    const isPresent = repository.record?.changes?.chain === chain;
    this.#hasMetDamage = true;
    if (!isPresent) return say(`Warning: ${text}.`);

    await say(`Warning: ${text}. The whole store is saved again.`);
    await repository.update(({ changes }) => (changes?.chain === chain ? { changes: newChain(changes) } : {}));
  }

  /**
   * BACKUP-13: the change log works, so it will have the state that is replaced. After damage that is tried, because
   * restic does not upload again what its index lists.
   */
  async #requireUndo(): Promise<void> {
    const mark = await this.#saveNow();
    const outcome = this.#hasMetDamage ? await this.#read(lastTimeUpTo(mark), () => false) : undefined;

    if (outcome instanceof StoreRefusal && outcome.damage !== undefined)
      throw new Error(
        `the present state cannot be saved first: ${outcome.damage.text}. Delete the files that restic check --read-data names, and run restic rebuild-index and selfman backups now`,
      );
  }

  #saveNow(): Promise<number> {
    const { root, repository, signal } = this.#init;
    return saveChangesNow(root, repository, signal);
  }
}

function warningsOf({ timers }: Content, isCopy: boolean): readonly string[] {
  if (isCopy)
    return timers.length === 0
      ? []
      : [`The copy lacks the ${counted(timers.length, 'timer')} of the original, which would repeat its effects.`];

  const due = timers.filter(({ atMs }) => atMs <= Date.now()).length;
  return [
    'Warning: other components and keys keep what it has done since. No message is sent again.',
    ...(due === 0
      ? []
      : [
          `Warning: it had ${counted(due, 'timer')} for a time that has passed. Its handler runs now, and may repeat its effects.`,
        ]),
  ];
}

function textOf(atMs: number): string {
  return new Date(atMs).toISOString();
}
