import type { ComponentChildren, JSX } from 'preact';
import { isInProgress, type LoginReport, type OperationReport } from '../../../management/httpApi/index.ts';
import { action } from '../parts/actions.ts';
import { mayDeploy, sendChange } from '../parts/changeRequests.ts';
import { moment } from '../parts/format.ts';
import { card, link, note, prose, table, toned } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { appLink, logLink } from './appFacts.ts';

const refreshMs = 2_000;
const endedRefreshMs = 10_000;
const endedMax = 5;

/** The operations in progress, or those of one application. There is no card without any. */
export function OperationsCard({
  app,
  login,
}: {
  readonly app?: string;
  readonly login: LoginReport;
}): JSX.Element | null {
  const { value = [] } = useJson<readonly OperationReport[]>('operations', refreshMs);
  const shown = value.filter((one) => isInProgress(one) && one.app === (app ?? one.app));
  if (shown.length === 0) return null;

  const rows = table('Operations', ['Operation', 'Begun by', 'Since', 'Step', 'Action'], shown, (one) => [
    prose(titleOf(one, login)),
    one.by,
    one.beganMs !== undefined && moment(one.beganMs),
    prose(stepOf(one), one.messages && note(one.messages.at(-1))),
    cancelButton(one, login),
  ]);

  return card('In progress', undefined, rows);
}

/** The last operations of an application that have ended, with their messages. */
export function EndedOperations({
  app,
  login,
}: {
  readonly app: string;
  readonly login: LoginReport;
}): JSX.Element | null {
  const { value = [] } = useJson<readonly OperationReport[]>('operations', endedRefreshMs);
  const ended = value.filter((one) => !isInProgress(one) && one.app === app);
  const shown = ended.sort((a, b) => (b.beganMs ?? 0) - (a.beganMs ?? 0)).slice(0, endedMax);
  if (shown.length === 0) return null;

  const rows = table('Last operations', ['Operation', 'Begun by', 'Begun', 'Result'], shown, (one) => [
    prose(titleOf(one, login)),
    one.by,
    one.beganMs !== undefined && moment(one.beganMs),
    prose(
      resultOf(one),
      one.messages?.map((message) => note(message)),
    ),
  ]);

  return card('Last operations', undefined, rows);
}

function resultOf({ state, problem }: OperationReport): JSX.Element {
  const severity = state === 'done' ? 'good' : state === 'failed' ? 'bad' : 'warn';

  return toned(severity, problem === undefined ? state : `${state}: ${problem}`);
}

function titleOf({ app, title, run }: OperationReport, { mayOperate }: LoginReport): ComponentChildren {
  const words = title.replace(/^the /, '');
  if (app === undefined) return words;

  return link(run !== undefined && mayOperate ? logLink(app, run) : appLink(app), words);
}

function stepOf({ step, peer, problem }: OperationReport): ComponentChildren {
  const text = peer === undefined ? `${step}` : `${step} on ${peer}`;

  return problem === undefined ? text : toned('bad', `${text}: ${problem}`);
}

function cancelButton({ id, kind, title, run, isPastReturn }: OperationReport, login: LoginReport): ComponentChildren {
  const question = {
    title: `End ${title}`,
    verb: 'End it',
    text: run === undefined ? 'Its changes are undone.' : 'Its command is stopped. What that has changed stays.',
    command: `selfman operations cancel ${id}`,
  };
  const cancel = async (): Promise<string> => {
    await sendChange(login, 'POST', pathWith('operations/cancel', { id }));
    return `You have ended ${title}.`;
  };

  return mayDeploy(login) && !isPastReturn && kind !== 'upgrade' && action('End', question, cancel);
}
