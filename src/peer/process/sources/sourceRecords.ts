/** Reads and changes a followed branch together with the records of its applications. */
import {
  type DeployKey,
  previewLifeMs,
  type Source,
  settledSource,
  type Target,
  type TargetState,
  type TargetStates,
  type TurnState,
  targetsOf,
} from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import { type RecordRef, systemRecords } from '../../../store/records/index.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { isPending, type PendingChange, putPendingChanges, withCancelledChanges } from '../workflows/index.ts';

export interface SourceState {
  readonly source: Source;
  readonly states: TargetStates;
}

type Change = (state: SourceState, tx: RecordTransaction) => Source | undefined | Promise<Source | undefined>;

const { apps, pendingChanges, previews, sourceLogs, sourceProblems, sources, sourceWakes } = systemRecords;
const unused: TargetState = { app: undefined, turn: { kind: 'lost' }, isEnding: false, isRecent: false };

/** Returns the source with the present state of its deployments. */
export async function readSource(tx: RecordTransaction, stored: Source): Promise<SourceState> {
  const states = await readStates(tx, stored);

  return { source: settledSource(stored, states), states };
}

/**
 * Brings a source up to date, and changes it. `change` returns undefined to delete it. Resolves with the new state, or
 * with undefined if there is no such source.
 */
export function changeSource(
  records: RecordStore,
  name: string,
  change: Change = ({ source }) => source,
): Promise<Result<SourceState | undefined, string>> {
  return records.transact(async (tx) => {
    const stored = await tx.get(sources.at(name));
    if (stored === undefined) return undefined;

    const source = await change(await readSource(tx, stored), tx);
    await replaceSource(tx, name, stored, source);

    return source && { source, states: await readStates(tx, source) };
  });
}

/** Also deletes the logs of dropped attempts. SOURCE-1: an attempt that no longer builds can make no release. */
export async function replaceSource(
  tx: RecordTransaction,
  name: string,
  stored: Source | undefined,
  next: Source | undefined,
): Promise<void> {
  if (JSON.stringify(next) === JSON.stringify(stored)) return;

  if (next !== undefined) tx.put(sources.at(name), next);
  else for (const family of [sources, sourceWakes, sourceProblems]) tx.delete(family.at(name));

  const kept = next === undefined ? [] : targetsOf(next).flatMap(({ attempts }) => attempts);
  const wanted = next === undefined || next.isEnding ? [] : [next.main, ...next.pulls.filter((pull) => !pull.isClosed)];

  for (const { app, attempts } of stored === undefined ? [] : targetsOf(stored)) {
    for (const { number } of attempts)
      if (kept.every((one) => one.number !== number)) tx.delete(logRecordOf(name, number));

    const last = attempts.at(-1);
    const goesOn = wanted.some((target) => target.attempts.at(-1)?.turn === last?.turn);
    if (last?.state === 'building' && !goesOn) await cancelTurn(tx, app, last.turn);
  }
}

async function cancelTurn(tx: RecordTransaction, app: string, turn: string): Promise<void> {
  const all = (await tx.get(pendingChanges.at(app))) ?? [];
  const next = withCancelledChanges(all, 'its commit is no longer wanted', ({ id }) => id === turn);

  if (next !== all) putPendingChanges(tx, app, next);
}

export function logRecordOf(name: string, number: number): RecordRef<string> {
  return sourceLogs.at(`${name}/${number}`);
}

/** Makes the manager check the repository soon. */
export async function wake(tx: RecordTransaction, name: string): Promise<void> {
  tx.put(sourceWakes.at(name), ((await tx.get(sourceWakes.at(name))) ?? 0) + 1);
}

async function readStates(tx: RecordTransaction, source: Source): Promise<TargetStates> {
  const ending = source.pulls.length === 0 ? undefined : await tx.list(previews);

  const stateOf = async ({ app: name, attempts }: Target): Promise<readonly [string, TargetState]> => {
    const isEnding = ending?.get(name)?.isEnding === true;
    const last = attempts.at(-1);
    if (last === undefined && name !== source.main.app) return [name, { ...unused, isEnding }];

    const app = await tx.get(apps.at(name));
    const pending = last?.state === 'building' ? await tx.get(pendingChanges.at(name)) : undefined;
    const isRecent = last !== undefined && Date.now() - last.beganMs < previewLifeMs;

    return [name, { app, isEnding, isRecent, turn: turnStateOf(pending?.find(({ id }) => id === last!.turn)) }];
  };

  return new Map(await Promise.all(targetsOf(source).map(stateOf)));
}

function turnStateOf(change: PendingChange | undefined): TurnState {
  const { state, problem, isPostponed } = change?.end ?? {};
  if (state === 'cancelled') return { kind: 'cancelled', problem: problem!, isPostponed };

  return { kind: change !== undefined && isPending(change, Date.now()) ? 'running' : 'lost' };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    sources: Source;
    sourceWakes: number;
    sourceProblems: string;
    sourceLogs: string;
    draftKeys: DeployKey;
  }
}
