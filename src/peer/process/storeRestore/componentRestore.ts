import { setTimeout as pause } from 'node:timers/promises';
import { shellWord } from '../../../foundation/base/index.ts';
import {
  type Address,
  type Content,
  decoded,
  fenceOf,
  isEmpty,
  labelOf,
  noContent,
  RangeKeys,
  RingView,
  readAll,
  restoreReceiptKey,
  restoringWork,
  ringPrefix,
  type StoredComponent,
  stampOfRestore,
  storedComponent,
} from '../../../sdk/appSdk/core/index.ts';
import { timeOfVersion } from '../../../store/state/index.ts';
import { counted } from '../../health/index.ts';
import type { RunContext, Workflow } from '../workflows/index.ts';
import { breakMsMax, componentTriesMax, fenceKeptMs } from './limits.ts';
import { type SavedKeys, textOf } from './storeBackups.ts';
import type { StoreRestoreParts } from './storeRestore.ts';
import { putOf, StoreSpace } from './storeSpace.ts';
import { appOfStore } from './storeUser.ts';

/** Without `--as` both addresses are equal. */
export interface ComponentRestoreInput {
  readonly store: string;
  readonly from: Address;
  readonly to: Address;
  readonly atMs: number;
}

interface State {
  /** The target had a state before. */
  readonly hasPresent: boolean;
  /** That of the last try, which may have been executed. */
  readonly fenceVersion: number;
}

type Run = RunContext<ComponentRestoreInput, State>;

/** So the last commit of the component lies in an earlier millisecond than the restore. */
const separationMs = 2;

/** Brings one component back to a time, while its application runs. */
export function componentRestore({ bridge, backups }: StoreRestoreParts): Workflow<ComponentRestoreInput, State> {
  const fetched = new WeakMap<AbortSignal, SavedKeys>();
  const spaceOf = ({ input, requireLease }: Run): StoreSpace => new StoreSpace(bridge, input.store, requireLease);

  async function fetch(context: Run): Promise<SavedKeys> {
    const { store, from, atMs } = context.input;
    const record = spaceOf(context).prefix + RangeKeys.of(from).record(from.name);
    const query = { store, atMs, selects: (key: string) => key === record };

    const saved = fetched.get(context.signal) ?? (await backups.fetch(query, context));
    fetched.set(context.signal, saved);
    return saved;
  }

  async function verify(context: Run): Promise<Partial<State>> {
    const { store, from, to } = context.input;
    const saved = await fetch(context);
    const hasPresent = !isEmpty((await readRecord(spaceOf(context), to)).stored?.content ?? noContent);

    const isKnown = !isEmpty(await contentIn(saved)) || (from.name === to.name && hasPresent);
    if (!isKnown) throw new Error(`${store} had no ${labelOf(from)} at that time`);

    await saved.requireUndo();
    return { hasPresent };
  }

  async function replace(context: Run): Promise<void> {
    const { input, state, say } = context;
    const { store, from, to, atMs } = input;
    const isCopy = from.name !== to.name;
    const saved = await contentIn(await fetch(context));
    const undoMs = await replaceComponent(spaceOf(context), isCopy ? { ...saved, timers: [] } : saved, context);

    await say(`${labelOf(to)} is restored to ${textOf(atMs)}${isEmpty(saved) ? ', when it had no state' : ''}.`);
    if (isCopy && state.hasPresent)
      await say(`Warning: ${labelOf(to)} had a state of its own, which this has replaced.`);
    for (const text of warningsOf(saved, isCopy)) await say(text);
    await say(
      `To undo this restore: selfman backups restore --store ${store} --component ${shellWord(`${to.type}/${to.name}`)} --at ${textOf(undoMs)}`,
    );
  }

  return {
    kind: 'component-restore',
    version: 1,
    isForAdmins: true,
    breakMsMax,
    describe: ({ store }) => ({ app: appOfStore(store), title: `the restore of a component in ${store}` }),
    steps: [
      { text: 'reads the backups', run: verify },
      { text: 'replaces the state', isPointOfNoReturn: true, run: replace },
    ],
  };
}

async function contentIn(saved: SavedKeys): Promise<Content> {
  for await (const row of saved.rows())
    if ('value' in row) return decoded(storedComponent, row.value)?.content ?? noContent;

  return noContent;
}

/** Gives a component other content, once. Returns the last time at which it had the former one. */
async function replaceComponent(space: StoreSpace, content: Content, { input, state, save }: Run): Promise<number> {
  const address = input.to;
  const events = space.prefix + RangeKeys.of(address).eventsOf(address.name);
  const wasExecuted = async (version: number): Promise<boolean> =>
    (await space.ask({ kind: 'get', key: restoreReceiptKey(version) })).kind !== 'missing';

  let last = state.fenceVersion;
  for (let tries = 0; tries < componentTriesMax; tries++) {
    // The new fence keeps the last try from being executed later.
    const fenced = await space.ask(fenceOf(address));
    if (last !== undefined && (await wasExecuted(last))) return finish(space, events, last);

    const fenceVersion = fenced.kind === 'ok' ? fenced.version : 0;
    const [current, rings] = await Promise.all([
      readRecord(space, address),
      space.rows(readAll(ringPrefix)),
      pause(separationMs),
      save({ fenceVersion }),
    ]);
    last = fenceVersion;

    const restore = { address, content, fenceVersion, current, rings: new RingView(rings), nowMs: Date.now() };
    const work = restoringWork(restore);
    const expiry = { kind: 'after', afterMs: fenceKeptMs } as const;
    const receipt = { ...putOf(restoreReceiptKey(fenceVersion), new Uint8Array()), expiry };

    const answer = await space.ask({ kind: 'transaction', ...work, commands: [...work.commands, receipt] });
    if (answer.kind === 'executed') return finish(space, events, fenceVersion);
  }

  throw new Error(`the instance of ${labelOf(address)} keeps changing it. Stop the application`);
}

/** Deletes the events of the former state. */
async function finish(space: StoreSpace, events: string, fenceVersion: number): Promise<number> {
  await space.delete({ from: events, to: events + stampOfRestore(fenceVersion) });

  return timeOfVersion(fenceVersion);
}

async function readRecord(
  space: StoreSpace,
  address: Address,
): Promise<{ stored: StoredComponent | undefined; version: number }> {
  const found = await space.ask({ kind: 'get', key: RangeKeys.of(address).record(address.name) });
  return found.kind === 'value'
    ? { stored: decoded(storedComponent, found.value), version: found.version }
    : { stored: undefined, version: 0 };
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
