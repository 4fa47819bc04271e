import { setTimeout as pause } from 'node:timers/promises';
import {
  type AppReport,
  isInProgress,
  type OperationReport,
  outcomeIsOpen,
  restoreWaitMsMax,
} from '../../management/httpApi/index.ts';
import { type ChangeRequest, openAdvice, openCode } from '../connection/changeRequest.ts';
import { type Form, followLines } from '../connection/deployLines.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { PatientReader } from '../connection/patientReader.ts';
import { Exit } from '../core/exit.ts';
import { setInterruptNote } from '../core/interruptNote.ts';
import { deployPollMs } from '../core/limits.ts';
import { RunOutput } from './runOutput.ts';

export function asSentence(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** `subject`: such as `The restore`. */
export function goesOnText(subject: string, id: string): string {
  return `${subject} goes on. To end it: selfman operations cancel ${id}\nTo follow it: selfman operations follow ${id}`;
}

/** `output` includes the messages of a workflow, and `steps` includes the output. */
type Shown = 'nothing' | 'output' | 'steps';

/** Waits until an operation has ended. Returns its last report. */
export async function followOperation(
  id: string,
  subject: string,
  flags: PeerFlags,
  shown: Shown = 'output',
): Promise<OperationReport> {
  setInterruptNote(goesOnText(subject, id));

  const reader = new PatientReader(flags, subject);
  let last: OperationReport | undefined;
  let output: RunOutput | undefined;

  for (; ; await pause(deployPollMs)) {
    const report = (await reader.read<readonly OperationReport[]>('/operations')).find((one) => one.id === id);
    if (report === undefined && last === undefined)
      throw new Exit(1, `There is no operation ${id}. selfman operations lists them.`);
    if (report === undefined) return vanished(last!);

    if (shown !== 'nothing') {
      for (const line of newsIn(report, last, shown === 'steps')) console.log(line);
      if (report.run !== undefined) output ??= new RunOutput(report.app!, report.run, flags, report.beganMs);
      await output?.show(!isInProgress(report));
    }

    if (!isInProgress(report)) return report;
    last = report;
  }
}

/** Only the end of a conversion leaves nothing in the records. */
function vanished(last: OperationReport): OperationReport {
  if (last.kind === 'volume-conversion') return { ...last, state: 'done' };

  return { ...last, state: 'failed', problem: 'another operation has replaced it, or its application was removed' };
}

function newsIn(report: OperationReport, last: OperationReport | undefined, showsSteps: boolean): readonly string[] {
  const { title, step, peer, problem, messages = [] } = report;
  const hasMoved = last?.peer !== undefined && peer !== undefined && peer !== last.peer;
  const isRepeated = isInProgress(report) && problem !== undefined && problem !== last?.problem;

  return [
    ...messages.slice(last?.messages?.length ?? 0),
    ...(showsSteps && step !== undefined && step !== last?.step ? [`${asSentence(title)} ${step}.`] : []),
    ...(hasMoved ? [`Peer ${peer} has taken over from ${last.peer}.`] : []),
    ...(isRepeated ? [`A step has failed, and is repeated: ${problem}.`] : []),
  ];
}

/**
 * Sends a request that begins a workflow, and follows that through any peer. Throws if it fails. `unchanged` precedes
 * the problem if nothing has changed.
 */
export async function runWorkflow(
  path: string,
  subject: string,
  unchanged: string,
  flags: PeerFlags,
  { form, method = 'POST' }: { readonly form?: Form; readonly method?: 'PUT' | 'POST' } = {},
): Promise<void> {
  const stream = new AbortController();
  let id: string | undefined;
  setInterruptNote(`${openAdvice}.`);

  // A peer of an earlier version names no operation, and sends all lines itself.
  const begun = (line: { readonly id: string }): void => {
    id = line.id;
    setInterruptNote(goesOnText(subject, id));
    stream.abort();
  };
  const options = { begun, stopped: stream.signal };
  const end = await followLines(path, method, flags, form, options).catch((error) => {
    if (id === undefined) throw error;
  });

  if (id === undefined && end?.kind === 'error') throw exitFor(end.error, unchanged);
  if (id === undefined) return;

  const { state, problem, isPastReturn } = await followOperation(id, subject, flags);
  if (state !== 'done') throw exitFor(`${problem}`, isPastReturn ? `${subject} is incomplete` : unchanged);
}

/** Returns the end of a command whose request has failed. */
export function exitFor(problem: string, unchanged: string): Exit {
  if (problem.startsWith(outcomeIsOpen))
    return new Exit(openCode, `The store has not answered in time. ${openAdvice}.`);

  return new Exit(1, problem.startsWith(unchanged) ? `${problem}.` : `${unchanged}: ${problem}.`);
}

/** A restore discards the writes that arrive while it waits, so it waits long only for a stopped application. */
export function restorePatience(app: string, flags: PeerFlags): NonNullable<ChangeRequest['mayWait']> {
  return async (waitedMs) =>
    waitedMs < restoreWaitMsMax ||
    (await fetchJson<readonly AppReport[]>('/apps', flags)).some(({ name, isStopped }) => name === app && isStopped);
}
