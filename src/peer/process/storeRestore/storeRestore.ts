import { operatorStop, type Stop, stopsOf, storeStopOf, withoutStop } from '../../../apps/hosting/index.ts';
import type { Row } from '../../../management/backup/lines/index.ts';
import {
  callableKeyOf,
  isRestorable,
  outlastsRestore,
  restoredValue,
  stampOfRestore,
} from '../../../sdk/appSdk/core/index.ts';
import type { Bridge } from '../../../sdk/client/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { lastTimeUpTo } from '../../../store/state/index.ts';
import { counted } from '../../health/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { type UnfinishedRestore, unfinishedIn, withUnfinished } from '../repository/index.ts';
import { addStop, type CommitContext, type RunContext, removeStop, type Workflow } from '../workflows/index.ts';
import { breakMsMax } from './limits.ts';
import { writeRows } from './rowWriter.ts';
import { type SavedKeys, type StoreBackups, textOf } from './storeBackups.ts';
import { StoreSpace } from './storeSpace.ts';
import { appOfStore, StoreUser, type StoreUserParts } from './storeUser.ts';

export interface StoreRestoreParts extends StoreUserParts {
  /** Reaches the keys of users. */
  readonly bridge: Bridge;
  readonly backups: StoreBackups;
}

/** `from` and `to` are stores. Without `--as` they are equal. */
export interface StoreRestoreInput {
  readonly from: string;
  readonly to: string;
  readonly atMs: number;
  /** That of a restore point. */
  readonly version?: number | undefined;
  /** See `SavedKeysQuery`. */
  readonly prefersLocal?: boolean;
}

interface State {
  readonly wasRunning: boolean;
  /** A restore that has left the store with only some of its keys. */
  readonly earlier: UnfinishedRestore | undefined;
  /** The application was stopped because of that restore. */
  readonly wasIncomplete: boolean;
  /** The version up to which the backups have the replaced state. */
  readonly mark: number;
  readonly keys: number;
  /** The restored keys have timers or messages of components. */
  readonly hasWork: boolean;
}

type Run = RunContext<StoreRestoreInput, State>;
type Commit = CommitContext<StoreRestoreInput, State>;

const { apps, repository } = systemRecords;

/** Brings a store back to a time. Its application is stopped meanwhile. */
export function storeRestore(parts: StoreRestoreParts): Workflow<StoreRestoreInput, State> {
  const work = new StoreRestore(parts);

  return {
    kind: 'store-restore',
    version: 1,
    isForAdmins: true,
    breakMsMax,
    describe: ({ to }) => ({ app: appOfStore(to), title: `the restore of ${to}` }),
    steps: [
      { text: 'reads the backups', run: (context) => work.verify(context) },
      { text: 'stops the application', commit: stopUser, undo: restartUser },
      { text: 'saves the present state', run: (context) => work.save(context), commit: noteUndoPoint },
      { text: 'replaces the keys', isPointOfNoReturn: true, run: (context) => work.replace(context), commit: finish },
    ],
  };
}

/** The steps for one store. */
export class StoreRestore {
  readonly #parts: StoreRestoreParts;
  /** By the signal of their attempt. */
  readonly #fetched = new WeakMap<AbortSignal, SavedKeys>();

  constructor(parts: StoreRestoreParts) {
    this.#parts = parts;
  }

  async verify(context: Run): Promise<void> {
    const { from, to, atMs } = context.input;
    if (!(await this.#userOf(to, context).hasStore()))
      throw new Error(`there is no store ${to}. selfman apps lists the services, and --as restores into one of them`);

    const saved = await this.fetch(context);
    const rows = saved.rows();
    const isBlank = (await rows.next()).done;
    await rows.return(undefined);

    const owner = this.#userOf(from, context);
    if (isBlank && (!(await owner.hasStore()) || (await owner.isNewerThan(atMs))))
      throw new Error(`there was no store ${from} at that time`);

    await saved.requireUndo();
  }

  /** BACKUP-13: saves the store as it is after its last use. A new owner must have the keys before it replaces any. */
  async save(context: Run): Promise<Partial<State>> {
    await this.fetch(context);
    await this.whenUnused(context);

    return { mark: await this.#parts.backups.saveNow(context.signal) };
  }

  /** The application must have the stop of the store. */
  async whenUnused(context: Run): Promise<void> {
    const user = this.#userOf(context.input.to, context);

    await user.whenStopped();
    await user.fence(context.records);
  }

  async replace(context: Run): Promise<Partial<State>> {
    const { input, state } = context;
    const saved = await this.#read(context);
    const source = this.#spaceOf(input.from, context);
    const target = this.#spaceOf(input.to, context);
    const stamp = stampOfRestore(state.mark!);
    let hasWork = false;

    async function* restoredRows(): AsyncGenerator<Row> {
      for await (const row of saved.rows()) {
        const name = row.key.toString('latin1', source.prefix.length);
        const key = Buffer.from(target.prefix + name, 'latin1');
        const isOfLibrary = !row.database && !('of' in row);
        if ((row.expiresAtMs ?? Infinity) <= Date.now() || (isOfLibrary && !isRestorable(name))) continue;

        const part = isOfLibrary ? callableKeyOf(name)?.part : undefined;
        hasWork ||= part === 'due' || part === 'message';

        yield isOfLibrary
          ? { ...row, key, value: Buffer.from(restoredValue(name, row.value, stamp)) }
          : { ...row, key };
      }
    }

    const keys = await target.whileFenced(async () => {
      // A fence counts only if it was written before the restore was abandoned, because `apps start` removes that one.
      await context.save({});
      await target.clear(outlastsRestore);
      return writeRows(target, restoredRows());
    });

    return { keys, hasWork };
  }

  /** A restore calls it before it stops the application. */
  async fetch(context: Run): Promise<SavedKeys> {
    await this.#userOf(context.input.to, context).requireEpochs();

    return this.#read(context);
  }

  async #read(context: Run): Promise<SavedKeys> {
    const { input, signal } = context;
    const source = this.#spaceOf(input.from, context);
    const query = {
      store: input.from,
      atMs: input.atMs,
      version: input.version,
      prefersLocal: input.prefersLocal,
      selects: (key: string) => source.has(key),
    };

    const saved = this.#fetched.get(signal) ?? (await this.#parts.backups.fetch(query, context));
    this.#fetched.set(signal, saved);
    return saved;
  }

  #spaceOf(name: string, { requireLease }: Run): StoreSpace {
    return new StoreSpace(this.#parts.bridge, name, requireLease);
  }

  #userOf(name: string, context: Run): StoreUser {
    return new StoreUser(this.#parts, this.#spaceOf(name, context), context.signal);
  }
}

export function incompleteStopOf(store: string, by: string): Stop & { readonly by: string } {
  return { owner: storeStopOf(store), by, reason: `${store} is not completely restored` };
}

async function stopUser(tx: RecordTransaction, { input: { to }, by, say }: Commit): Promise<Partial<State>> {
  const app = appOfStore(to);
  const earlier = unfinishedIn(await tx.get(repository)).find(({ store }) => store === to);
  const record = await tx.get(apps.at(app));

  // A peer of an earlier version stops an application for a restore without saying so.
  const wasIncomplete = (record === undefined ? [] : stopsOf(record)).some(
    (stop) => stop.owner === storeStopOf(to) || (stop.by === undefined && earlier !== undefined),
  );

  const wasRunning = await addStop(tx, app, incompleteStopOf(to, by));
  if (wasRunning) say(`Stopping ${app}.`);

  return { wasRunning, earlier, wasIncomplete };
}

async function restartUser(tx: RecordTransaction, { input: { to }, state, say }: Commit): Promise<void> {
  const isWhole = state.wasIncomplete === false;
  const outcome = isWhole ? await removeStop(tx, appOfStore(to), storeStopOf(to)) : undefined;

  if (outcome !== undefined) say(outcome);
}

async function noteUndoPoint(tx: RecordTransaction, { input: { to }, state, say }: Commit): Promise<void> {
  const { earlier, wasRunning = false, mark } = state;

  // While the application was stopped, nothing but the interrupted restore has changed the store.
  const undoMs = earlier?.wasRunning && !wasRunning ? earlier.undoMs : lastTimeUpTo(mark!);
  say(`To undo this restore: selfman backups restore --store ${to} --at ${textOf(undoMs)}`);
  if (earlier !== undefined && earlier.undoMs !== undoMs)
    say(`An interrupted restore had replaced the state of ${textOf(earlier.undoMs)}.`);

  await noteUnfinished(tx, to, { store: to, undoMs, wasRunning: wasRunning || (earlier?.wasRunning ?? false) });
}

async function finish(tx: RecordTransaction, { input, state, by, say }: Commit): Promise<void> {
  const { from, to, atMs } = input;
  const name = appOfStore(to);
  await noteUnfinished(tx, to, undefined);
  say(
    `${to} is restored to ${textOf(atMs)}, with ${counted(state.keys!, 'key')}. Databases, folders and other stores keep their later changes.`,
  );

  // A peer of an earlier version stops an application for a restore without saying so.
  const app = await tx.get(apps.at(name));
  const hasUnnamedStop = app !== undefined && stopsOf(app).some((stop) => stop.by === undefined);
  if (hasUnnamedStop && state.earlier?.wasRunning) tx.put(apps.at(name), withoutStop(app, operatorStop));

  if (state.hasWork && from !== to) {
    say(`Warning: the copy has timers or messages of ${from}, which would run again.`);
    await addStop(tx, name, { owner: operatorStop, by, reason: `it has timers or messages of ${from}` });
  }

  const outcome = await removeStop(tx, name, storeStopOf(to));
  if (outcome !== undefined) say(outcome);
}

export async function noteUnfinished(
  tx: RecordTransaction,
  store: string,
  restore: UnfinishedRestore | undefined,
): Promise<void> {
  const record = await tx.get(repository);

  if (record !== undefined) tx.put(repository, { ...record, ...withUnfinished(record, store, restore) });
}
