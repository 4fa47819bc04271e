import { isInProgress, type OperationReport } from '../../management/httpApi/index.ts';
import { sendChange } from '../connection/changeRequest.ts';
import type { PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { printJson, table, timeText } from '../core/format.ts';
import { asSentence, followOperation } from './operationFollower.ts';

interface ListFlags extends PeerFlags {
  readonly all?: boolean;
  readonly json?: boolean;
}

/** Shows the operations in progress, or with `all` also the last that have ended. */
export async function listOperations(app: string | undefined, { all, json, ...flags }: ListFlags): Promise<void> {
  const shown = (await readOperations(flags)).filter(
    (one) => (all ? !hasBecomeRelease(one) : isInProgress(one)) && one.app === (app ?? one.app),
  );
  if (json) return printJson(shown);
  if (shown.length > 0) return console.log(operationsTable(shown));

  console.log(all ? 'There are no operations.' : 'No operation is in progress. --all shows those that have ended.');
}

/** The deployment then has its own row. */
function hasBecomeRelease({ kind, state }: OperationReport): boolean {
  return kind === 'pending-change' && state === 'done';
}

export function operationsTable(operations: readonly OperationReport[]): string {
  const rows = operations.map((one) => [
    one.id,
    one.title.replace(/^the /, ''),
    one.by ?? '-',
    one.beganMs === undefined ? '-' : timeText(one.beganMs),
    progressText(one),
  ]);

  return table(['ID', 'OPERATION', 'BEGUN BY', 'AT', 'STATE'], rows);
}

function progressText({ state, step = state, peer, problem }: OperationReport): string {
  const line = `${step}${peer === undefined ? '' : ` on ${peer}`}${problem === undefined ? '' : `: ${problem}`}`;

  return line.replace(/[\s\p{Cc}]+/gu, ' ');
}

/** Waits for the end of an operation. The exit code is 1 unless it has succeeded. */
export async function follow(name: string, flags: PeerFlags): Promise<void> {
  const { id, title } = await operationNamed(name, flags);
  const subject = asSentence(title);

  const { state, problem } = await followOperation(id, subject, flags, 'steps');
  if (state !== 'done') throw new Exit(1, `${subject} has ${state === 'failed' ? 'failed' : 'ended'}: ${problem}.`);

  console.log(`${subject} is done.`);
}

/** Cancels an operation, and waits until its run has ended. */
export async function cancel(
  name: string,
  { abandon, ...flags }: PeerFlags & { readonly abandon?: boolean },
): Promise<void> {
  const { id, title, run } = await operationNamed(name, flags);
  const subject = asSentence(title);
  await sendChange(`/operations/cancel?${new URLSearchParams({ id, ...(abandon && { abandon: '' }) })}`, flags);

  if (run !== undefined) console.log(`Waiting for the end of ${run}. What it has changed stays.`);
  const { state, isPastReturn } = await followOperation(id, subject, flags, 'nothing');
  if (state === 'done') throw new Exit(1, `${subject} had succeeded before it could be ended.`);

  console.log(
    isPastReturn ? `${subject} is abandoned. Its data is incomplete: restore it again.` : `${subject} is cancelled.`,
  );
}

/**
 * `name`: an id, or an application with one operation in progress. Changes that wait for that do not count, nor does
 * the deployment within an update.
 */
async function operationNamed(name: string, flags: PeerFlags): Promise<OperationReport> {
  const all = await readOperations(flags);
  const exact = all.find(({ id }) => id === name);
  if (exact !== undefined) return exact;

  const own = all.filter((one) => isInProgress(one) && (one.app === name || one.id.startsWith(`${name}@`)));
  const isUpdating = own.some(({ kind }) => kind === 'update');
  const begun = own.filter(({ kind }) => kind !== 'pending-change' && !(isUpdating && kind === 'deployment'));
  const [found, other] = begun.length > 0 ? begun : own;
  if (found === undefined) throw new Exit(1, `No operation of ${name} is in progress. selfman operations lists them.`);
  if (other !== undefined)
    throw new Exit(2, `${name} has several operations. Name one by its ID: selfman operations ${found.app}`);

  return found;
}

async function readOperations(flags: PeerFlags): Promise<readonly OperationReport[]> {
  const all = await new PatientReader(flags).read<readonly OperationReport[] | null>('/operations', null);
  if (all === null) throw new Exit(1, 'This peer is too old for this command. Run selfman upgrade first.');

  return all;
}
