/** The restore of a database or a folder, as a part of a workflow. */
import { setTimeout as pause } from 'node:timers/promises';
import { type AnySet, dataNameOf } from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import {
  type DataReport,
  disabledLines,
  outcomeIsOpen,
  type RestoreReport,
} from '../../../management/httpApi/index.ts';
import { storeIsUnavailable } from '../../../sdk/client/index.ts';
import { newDatabaseMsMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import { idOfRestore, type RunContext, waitPollMs } from '../workflows/index.ts';
import type { DataAdmin } from './dataAdmin.ts';
import type { DatabaseRestoreRequest } from './databaseRestore.ts';

type Run = Pick<RunContext<unknown, unknown>, 'id' | 'by' | 'say' | 'requireLease'>;

const unanswered = [unreachable, storeIsUnavailable, outcomeIsOpen];

export interface PartRestore extends DatabaseRestoreRequest {
  readonly kind: DataReport['kind'];
  /** The data that is replaced. */
  readonly name: string;
}

/** Resolves when the data is in place. It begins no second restore if it is repeated. Throws a sentence. */
export async function restorePart(
  data: DataAdmin,
  { kind, name, ...request }: PartRestore,
  context: Run,
): Promise<void> {
  const read = async (): Promise<DataReport | undefined> => {
    const reports = await whenAnswered(() => data.list(), context);
    return reports.find((one) => one.kind === kind && dataNameOf(one.app, one.service) === name);
  };

  await context.say(`Restoring ${request.from === undefined ? name : `${request.from} as ${name}`}.`);
  if (kind === 'database') await whenCreated(name, read);

  const requester = { by: context.by, workflow: context.id };
  const begin = () =>
    kind === 'database' ? data.restore(name, request, requester) : data.restoreFolder(name, request, requester);
  const { endMs, disabled, problem } = await whenRestored(
    name,
    idOfRestore(await whenAnswered<AnySet>(begin, context)),
    read,
  );

  const end = endMs === undefined ? '' : `, with the commits up to ${new Date(endMs).toISOString()}`;
  const warnings = problem === '' ? [] : [`Warning: ${problem}.`];
  for (const line of [`${name} is restored${end}.`, ...disabledLines(name, disabled), ...warnings])
    await context.say(line);
}

/** Repeats a request while the store does not answer it. Throws any other problem. */
export async function whenAnswered<T>(
  request: () => Promise<Result<T, string>>,
  { requireLease }: Pick<Run, 'requireLease'>,
): Promise<T> {
  for (; ; await pause(waitPollMs)) {
    requireLease();

    const result = await request();
    if (result.ok) return result.value;
    if (!unanswered.some((words) => result.error.startsWith(words))) throw new Error(result.error);
  }
}

async function whenCreated(name: string, read: () => Promise<DataReport | undefined>): Promise<void> {
  for (const endMs = performance.now() + newDatabaseMsMax; performance.now() < endMs; await pause(waitPollMs)) {
    const report = await read();
    if (report !== undefined && !report.isNew) return;
  }

  throw new Error(`${name} does not start. Check that the peers have PostgreSQL and 1 GB of free disk space`);
}

async function whenRestored(
  name: string,
  id: string | undefined,
  read: () => Promise<DataReport | undefined>,
): Promise<RestoreReport> {
  for (; ; await pause(waitPollMs)) {
    const { restore, kind, state, problem = '' } = (await read()) ?? {};
    if (restore === undefined || restore.id !== id) throw new Error(`${name} was deleted meanwhile`);
    if (restore.state === 'failed') throw new Error(`${name} was not restored: ${restore.problem}`);
    if (restore.state !== 'done') continue;

    if (kind === 'database' && problem.startsWith('it fails')) throw new Error(`${name} is restored, but ${problem}`);
    if (kind === 'folder' || state !== 'unavailable') return restore;
  }
}
