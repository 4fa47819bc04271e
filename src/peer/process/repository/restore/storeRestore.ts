import {
  type Address,
  type Content,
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
} from '../../../../appSdk/core/index.ts';
import { fetchStore, readStoreFiles, StoreRefusal } from '../../../../backup/files/index.ts';
import type { Row } from '../../../../backup/lines/index.ts';
import { Repository } from '../../../../backup/repository/index.ts';
import { type Key, levelFor, shellWord } from '../../../../base/index.ts';
import { counted } from '../../../../health/index.ts';
import { lastTimeUpTo, lastVersionAt } from '../../../../state/index.ts';
import { reachesLevel } from '../../featureLevel.ts';
import type { HostedApps } from '../../hosting/hostedApps.ts';
import type { Root } from '../../root.ts';
import { closedVersionOf, newChain } from '../changes/changesRecord.ts';
import { saveChangesNow } from '../changes/saveNow.ts';
import type { Scratch } from '../scratch.ts';
import { noRepository, type SystemRepository } from '../systemRepository.ts';
import { readRecord, replaceComponent } from './componentRestore.ts';
import { withRestoreLock } from './restoreLock.ts';
import type { RestoreRequest } from './restoreRequest.ts';
import { writeRows } from './rowWriter.ts';
import { StoreSpace } from './storeSpace.ts';
import { StoreUser } from './storeUser.ts';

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
export class StoreRestore {
  readonly #init: StoreRestoreInit;
  readonly #request: RestoreRequest;
  readonly #source: StoreSpace;

  constructor(init: StoreRestoreInit, request: RestoreRequest) {
    this.#init = init;
    this.#request = request;
    this.#source = new StoreSpace(init.root.bridge, request.store);
  }

  async run(): Promise<void> {
    const { root, scratch } = this.#init;
    const { target } = this.#request;
    if (!(await reachesLevel(root, levelFor.changeLog)))
      throw new Error('some peers run an earlier version. Upgrade them first');

    await withRestoreLock(root.records, `the store ${this.#source.name}`, () =>
      scratch.use(0, (folder) =>
        'store' in target
          ? this.#restoreStore(target.store, folder)
          : this.#restoreComponent(target.from, target.to, folder),
      ),
    );
  }

  async #restoreStore(name: string, folder: string): Promise<void> {
    const { root, apps, say } = this.#init;
    const space = new StoreSpace(root.bridge, name);
    const user = new StoreUser(apps, space);
    if (!(await user.hasStore())) throw new Error(`there is no store ${name}. selfman apps lists the services`);

    const directory = await this.#fetch(folder, (key) => this.#source.has(key));
    const isBlank = await readStoreFiles(directory)
      .next()
      .then(({ done }) => done);
    if (isBlank && !(await new StoreUser(apps, this.#source).hasStore()))
      throw new Error(`there was no store ${this.#source.name} at that time`);

    const wasRunning = await user.isRunning();
    const mark = await this.#quiesce(user, wasRunning);
    await say(`To undo this restore: selfman restore --store ${name} --at ${textOf(lastTimeUpTo(mark))}`);

    try {
      await space.clear(outlastsRestore);
      const keys = await writeRows(space, this.#rowsFor(space, readStoreFiles(directory), stampOfRestore(mark)));
      await say(
        `${name} is restored to ${textOf(this.#request.atMs)}, with ${counted(keys, 'key')}. Databases, folders and other stores keep their later changes.`,
      );
    } catch (error) {
      const next = wasRunning ? `, and then selfman apps start ${user.app}` : '';
      throw new PartialRestore(
        `${name} has only some of its keys: ${(error as Error).message}. Run the command again${next}`,
      );
    }

    if (wasRunning)
      await user.change('start').catch(({ message }: Error) => Promise.reject(new PartialRestore(message)));
    if (user.app !== undefined)
      await say(
        wasRunning
          ? `${user.app} starts again.`
          : `${user.app} is stopped. To start it: selfman apps start ${user.app}`,
      );
  }

  /** Stops all use of a store, and saves it as it is then (BACKUP-13). Returns the version of that state. */
  async #quiesce(user: StoreUser, isRunning: boolean): Promise<number> {
    if (isRunning) await this.#init.say(`Stopping ${user.app}.`);
    if (isRunning) await user.change('stop');

    try {
      await user.whenUnused();
      return await this.#saveNow();
    } catch (error) {
      if (isRunning) await user.change('start');
      throw error;
    }
  }

  async *#rowsFor(target: StoreSpace, rows: AsyncIterable<Row>, stamp: string): AsyncGenerator<Row> {
    for await (const row of rows) {
      const name = row.key.toString('latin1', this.#source.prefix.length);
      const key = Buffer.from(target.prefix + name, 'latin1');
      const isOfLibrary = !row.database && !('of' in row);
      if ((row.expiresAtMs ?? Infinity) <= Date.now() || (isOfLibrary && !isRestorable(name))) continue;

      yield isOfLibrary ? { ...row, key, value: Buffer.from(restoredValue(name, row.value, stamp)) } : { ...row, key };
    }
  }

  async #restoreComponent(from: Address, to: Address, folder: string): Promise<void> {
    const { say } = this.#init;
    const space = this.#source;
    const isCopy = from.name !== to.name;
    const saved = await this.#fetchContent(from, folder);

    const isKnown =
      !isEmpty(saved) || (!isCopy && !isEmpty((await readRecord(space, from)).stored?.content ?? noContent));
    if (!isKnown) throw new Error(`${space.name} had no ${labelOf(from)} at that time`);

    // BACKUP-13: the change log works, so it will have the state that this replaces.
    await this.#saveNow();
    const undoMs = await replaceComponent(space, to, isCopy ? { ...saved, timers: [] } : saved);

    await say(
      `${labelOf(to)} is restored to ${textOf(this.#request.atMs)}${isEmpty(saved) ? ', when it had no state' : ''}.`,
    );
    for (const text of warningsOf(saved, isCopy)) await say(text);
    await say(
      `To undo this restore: selfman restore --store ${space.name} --component ${shellWord(`${to.type}/${to.name}`)} --at ${textOf(undoMs)}`,
    );
  }

  async #fetchContent(address: Address, folder: string): Promise<Content> {
    const record = this.#source.prefix + RangeKeys.of(address).record(address.name);

    for await (const row of readStoreFiles(await this.#fetch(folder, (key) => key === record)))
      if ('value' in row) return decoded(storedComponent, row.value)?.content ?? noContent;
    return noContent;
  }

  /** Returns the folder with the selected keys of that time. */
  async #fetch(folder: string, selects: (key: Key) => boolean): Promise<string> {
    const { repository, scratch, signal, say } = this.#init;
    const { atMs } = this.#request;
    await repository.read();

    const isSaved = (version: number): boolean => lastVersionAt(atMs) <= version;
    if (!isSaved(closedVersionOf(repository.record?.changes)) && !isSaved(await this.#saveNow()))
      throw new Error(`${textOf(atMs)} is in the future`);

    const { order } = repository;
    if (order?.dueMs === undefined) throw new Error(noRepository);

    await say(`Reading the backups of ${this.#source.name} up to ${textOf(atMs)}.`);
    const restic = new Repository(order.access, { cache: order.cache, signal });
    const { snapshots } = await restic.list();
    const beforeWrite = (bytes: number) => scratch.requireRoom(bytes).then(() => signal.throwIfAborted());

    try {
      const fetched = await fetchStore({
        repository: restic,
        snapshots,
        system: order.system,
        atMs,
        scratch: folder,
        beforeWrite,
        selects,
      });
      if (fetched.damage !== undefined) await this.#onDamage(fetched.damage);
      return fetched.directory;
    } catch (error) {
      if (error instanceof StoreRefusal && error.damage !== undefined) await this.#onDamage(error.damage);
      throw error;
    }
  }

  /** No time after the damage could be restored, so a new chain begins. */
  async #onDamage(damage: string): Promise<void> {
    await this.#init.say(`Warning: ${damage}. The whole store is saved again.`);
    await this.#init.repository.update(({ changes }) => ({ changes: newChain(changes) }));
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
