import { type ComponentChildren, h, type JSX } from 'preact';
import { isInProgress, type LoginReport, type OperationReport } from '../../../management/httpApi/index.ts';
import { action, withDeployKey } from '../parts/actions.ts';
import { moment } from '../parts/format.ts';
import { card, link, table, toned } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';

const refreshMs = 2_000;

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
    titleOf(one, login),
    one.by,
    one.beganMs !== undefined && moment(one.beganMs),
    h('span', { class: 'text' }, stepOf(one)),
    cancelButton(one, login),
  ]);

  return card('In progress', undefined, rows);
}

function titleOf({ app, title, run }: OperationReport, { mayOperate }: LoginReport): ComponentChildren {
  const words = title.replace(/^the /, '');

  return run !== undefined && mayOperate ? link(linkTo('apps', { app: app!, log: run }), words) : words;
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
    await withDeployKey(login, 'POST', pathWith('operations/cancel', { id }));
    return `You have ended ${title}.`;
  };

  return login.mayOperate && login.hasAllKeys && !isPastReturn && kind !== 'upgrade' && action('End', question, cancel);
}
