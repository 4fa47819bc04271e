import { dataNameOf, withData } from '../../../apps/hosting/index.ts';
import type { AppReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { type DataAdmin, restorePart, whenAnswered } from '../data/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { CommitContext, RunContext, Workflow } from '../workflows/index.ts';
import { notesOn, partsToCopy } from './copiedParts.ts';

export interface DataCopyParts {
  readonly apps: Pick<HostedApps, 'list'>;
  readonly data: DataAdmin;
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
      { text: 'restores the backups', run: (context) => copyAll(parts, context), commit: start, undo: leaveStopped },
    ],
  };
}

async function copyAll(parts: DataCopyParts, context: Run): Promise<void> {
  const { input, say } = context;
  const all = await whenAnswered(() => parts.apps.list(), context);
  const [source, copy] = [input.from, input.to].map((name) => appIn(all, name)) as [AppReport, AppReport];

  for (const { kind, service } of partsToCopy(source, copy)) {
    const names = { name: dataNameOf(input.to, service), from: dataNameOf(input.from, service) };
    await restorePart(parts.data, { kind, ...names, hasNewPasswords: true }, context);
  }

  for (const note of notesOn(source, copy)) await say(note);
}

function appIn(all: readonly AppReport[], name: string): AppReport {
  const app = all.find((one) => one.name === name);
  if (app === undefined) throw new Error(`${name} was removed meanwhile`);

  return app;
}

async function start(tx: RecordTransaction, { input }: Commit): Promise<void> {
  const record = systemRecords.apps.at(input.to);
  const app = await tx.get(record);
  if (app === undefined) throw new Error(`${input.to} was removed meanwhile`);

  tx.put(record, withData(app));
}

/** Its restores end with the workflow. The application does not start by itself with those that have succeeded. */
async function leaveStopped(_: RecordTransaction, { input: { to }, say }: Commit): Promise<void> {
  say(`${to} stays stopped. Deploy it again, or start it without that data: selfman apps start ${to}`);
}
