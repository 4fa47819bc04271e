import { setTimeout as pause } from 'node:timers/promises';
import { type AnySet, dataNameOf, idOfRecord, withData, withFailedRestore } from '../../../apps/hosting/index.ts';
import type { Result } from '../../../foundation/base/index.ts';
import { type AppReport, type DataReport, outcomeIsOpen } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { newDatabaseMsMax } from '../core/limits.ts';
import { type RecordTransaction, unreachable } from '../core/recordStore.ts';
import type { DataAdmin } from '../data/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import {
  type CommitContext,
  idOfRestore,
  type RunContext,
  readAppState,
  type Workflow,
  waitPollMs,
} from '../workflows/index.ts';
import { notesOn, partsToCopy } from './copiedParts.ts';

export interface DataCopyParts {
  readonly apps: Pick<HostedApps, 'list'>;
  readonly data: Pick<DataAdmin, 'list' | 'restore' | 'restoreFolder'>;
}

/** Two applications. */
export interface DataCopyInput {
  readonly from: string;
  readonly to: string;
}

type Run = RunContext<DataCopyInput, unknown>;
type Commit = CommitContext<DataCopyInput, unknown>;

/** Gives a new application the last backups of another one, and then lets it start. */
export function dataCopy(parts: DataCopyParts): Workflow<DataCopyInput> {
  return {
    kind: 'data-copy',
    version: 1,
    describe: ({ from, to }) => ({ app: to, title: `the copy of the data of ${from} to ${to}` }),
    steps: [
      { text: 'restores the backups', run: (context) => copyAll(parts, context), commit: start, undo: endRestores },
    ],
  };
}

async function copyAll(parts: DataCopyParts, context: Run): Promise<void> {
  const { input, say } = context;
  const all = await whenReadable(() => parts.apps.list(), context);
  const [source, copy] = [input.from, input.to].map((name) => appIn(all, name)) as [AppReport, AppReport];

  for (const { kind, service } of partsToCopy(source, copy)) {
    const from = dataNameOf(input.from, service);
    const to = dataNameOf(input.to, service);
    const read = async (): Promise<DataReport | undefined> => {
      const reports = await whenReadable(() => parts.data.list(), context);
      return reports.find((one) => one.kind === kind && dataNameOf(one.app, one.service) === to);
    };

    await say(`Restoring ${from} as ${to}.`);
    if (kind === 'database') await whenCreated(to, read);

    const requester = { by: context.by, workflow: context.id };
    const begin = () =>
      kind === 'database'
        ? parts.data.restore(to, { from, hasNewPasswords: true }, requester)
        : parts.data.restoreFolder(to, { from }, requester);
    await whenRestored(to, idOfRestore(await whenReadable<AnySet>(begin, context)), read);
    await say(`${to} is restored.`);
  }

  for (const note of notesOn(source, copy)) await say(note);
}

function appIn(all: readonly AppReport[], name: string): AppReport {
  const app = all.find((one) => one.name === name);
  if (app === undefined) throw new Error(`${name} was removed meanwhile`);

  return app;
}

/** Repeats a request while the store does not answer it. Throws any other problem. */
async function whenReadable<T>(request: () => Promise<Result<T, string>>, { requireLease }: Run): Promise<T> {
  for (; ; await pause(waitPollMs)) {
    requireLease();

    const result = await request();
    if (result.ok) return result.value;
    if (result.error !== unreachable && !result.error.startsWith(outcomeIsOpen)) throw new Error(result.error);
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
): Promise<void> {
  for (; ; await pause(waitPollMs)) {
    const { restore } = (await read()) ?? {};
    if (restore === undefined || restore.id !== id) throw new Error(`${name} was deleted meanwhile`);
    if (restore.state === 'failed') throw new Error(`${name} was not restored: ${restore.problem}`);
    if (restore.state === 'done') return;
  }
}

async function start(tx: RecordTransaction, { input }: Commit): Promise<void> {
  const record = systemRecords.apps.at(input.to);
  const app = await tx.get(record);
  if (app === undefined) throw new Error(`${input.to} was removed meanwhile`);

  tx.put(record, withData(app));
}

/** Files that are being put in place stay. The application does not start with them by itself. */
async function endRestores(tx: RecordTransaction, { id, input: { to }, say }: Commit): Promise<void> {
  for (const set of (await readAppState(tx, to)).sets) {
    const isRunning = set.kind === 'database' ? set.restore?.outcome === undefined : set.restore?.phase === 'fetching';
    if (isRunning && set.restore?.workflow === id)
      tx.put(systemRecords.data.at(idOfRecord(set)), withFailedRestore(set, 'the copy was not completed'));
  }

  say(`${to} stays stopped. Deploy it again, or start it without that data: selfman apps start ${to}`);
}
