import { dataNameOf, withData } from '../../../apps/hosting/index.ts';
import type { AppReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { restorePart, whenAnswered } from '../data/index.ts';
import { copyPlan, momentOf, type PlanCopyParts, type RestorePlan, type RestorePoints } from '../points/index.ts';
import { type CommitContext, type RunContext, type Workflow, whenFree } from '../workflows/index.ts';
import { isCopiedByDump, notesOn, partsToCopy } from './copiedParts.ts';

export interface DataCopyParts extends PlanCopyParts {
  points(): Pick<RestorePoints, 'planOfNow' | 'delete'>;
}

/** Two applications. With a `plan` the copy has the release and secrets of the original, and gets its stores too. */
export interface DataCopyInput {
  readonly from: string;
  readonly to: string;
  readonly plan?: RestorePlan;
}

interface State {
  /** That of a point which it has taken. */
  readonly plan: RestorePlan | undefined;
}

type Run = RunContext<DataCopyInput, State>;
type Commit = CommitContext<DataCopyInput, State>;

/** Gives a new application the data of another one, and then lets it start. */
export function dataCopy(parts: DataCopyParts): Workflow<DataCopyInput, State> {
  const copy = (context: Run): Promise<void> =>
    context.input.plan ? copyPlan(parts, context.input.plan, context.input.to, context) : copyPresent(parts, context);

  return {
    kind: 'data-copy',
    version: 2,
    describe: ({ from, to }) => ({ app: to, title: `the copy of the data of ${from} to ${to}` }),
    steps: [
      { text: 'takes a restore point', run: (context) => takePoint(parts, context), undo: leaveStopped },
      { text: 'restores the data', run: copy, commit: start },
    ],
  };
}

async function takePoint(parts: DataCopyParts, { input, by, signal, say }: Run): Promise<Partial<State>> {
  if (input.plan !== undefined) return {};

  const planned = await whenFree(() => parts.points().planOfNow(input.from, input.to, by), {
    left: signal,
    say,
    mayWait: () => true,
  });
  if (!planned.ok) await say(`Taking the last backups of ${input.from}, because ${planned.error}.`);

  return { plan: planned.ok ? planned.value : undefined };
}

async function copyPresent(parts: DataCopyParts, context: Run): Promise<void> {
  const { input, state, say } = context;
  const all = await whenAnswered(() => parts.apps.list(), context);
  const [source, copy] = [input.from, input.to].map((name) => appIn(all, name)) as [AppReport, AppReport];

  for (const { kind, service } of partsToCopy(source, copy)) {
    const names = { name: dataNameOf(input.to, service), from: dataNameOf(input.from, service) };
    const planned = state.plan?.parts.find((part) => part.kind === kind && part.name === names.from);
    const moment = planned === undefined || isCopiedByDump(source, service) ? undefined : momentOf(planned);
    if (moment === undefined && state.plan !== undefined)
      await say(`${names.name} gets the last backup of ${names.from}, so it may be older than the other data.`);

    await restorePart(parts.data, { kind, ...names, ...moment, hasNewPasswords: true }, context);
  }

  for (const note of notesOn(source, copy)) await say(note);
  if (state.plan !== undefined) await parts.points().delete(input.from, state.plan.point!.number);
}

function appIn(all: readonly AppReport[], name: string): AppReport {
  const app = all.find((one) => one.name === name);
  if (app === undefined) throw new Error(`${name} was removed meanwhile`);

  return app;
}

async function start(tx: RecordTransaction, { input: { from, to, plan }, say }: Commit): Promise<void> {
  const record = systemRecords.apps.at(to);
  const app = await tx.get(record);
  if (app === undefined) throw new Error(`${to} was removed meanwhile`);

  tx.put(record, withData(app));
  if (plan !== undefined)
    say(
      `${to} is stopped, because it has the secrets of ${from}, and could act in its name. To start it: selfman apps start ${to}`,
    );
}

/** Its restores end with the workflow. The application does not start by itself with those that have succeeded. */
async function leaveStopped(_: RecordTransaction, { input: { to, plan }, say }: Commit): Promise<void> {
  if (plan === undefined)
    say(`${to} stays stopped. Deploy it again, or start it without that data: selfman apps start ${to}`);
  else
    say(
      `${to} is incomplete. Remove it with selfman apps remove ${to} --forget, and its data with selfman apps delete-data`,
    );
}
