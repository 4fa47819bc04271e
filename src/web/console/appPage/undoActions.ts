import type { JSX } from 'preact';
import type { AppReport, Changed, LoginReport, RestorePlanReport } from '../../../management/httpApi/index.ts';
import { action, perform } from '../parts/actions.ts';
import { changeJson } from '../parts/changeRequests.ts';
import { ask } from '../parts/dialog.ts';
import { button } from '../parts/layout.ts';
import { pathWith } from '../parts/requests.ts';
import { runWorkflow } from '../parts/workflows.ts';
import { rollbackText } from './rollbackText.ts';
import type { RestoreTarget } from './trouble.ts';

export function hasData({ services }: AppReport): boolean {
  return services.some(({ data, kind }) => data !== undefined || kind === 'store');
}

export function rollbackButton(text: string, app: string, to: number, login: LoginReport): JSX.Element {
  const question = {
    title: `Roll ${app} back to v${to}`,
    verb: 'Roll back',
    text: `The files, domains and secrets of v${to} replace the current ones. Stored data stays as it is.`,
    command: `selfman rollback ${app} --to ${to}`,
  };
  const rollBack = async (): Promise<string> =>
    rollbackText(app, to, await changeJson<Changed>(login, 'POST', `apps/${app}/rollback?to=${to}`));

  return action(text, question, rollBack);
}

export function restoreButton(text: string, app: string, target: RestoreTarget, login: LoginReport): JSX.Element {
  const name = 'release' in target ? `the end of v${target.release}` : Object.values(target)[0];

  return button(text, () => perform(() => restore(app, target, login)), `${text}: Restore ${app} to ${name}`);
}

/** Shows what a restore would discard, and runs it if the user confirms. Returns its messages. */
export async function restore(app: string, target: RestoreTarget, login: LoginReport): Promise<string | undefined> {
  const plan = await changeJson<RestorePlanReport>(login, 'POST', pathWith(`apps/${app}/plan-restore`, target));
  // A deployment in between must not change what was confirmed.
  const confirmed = plan.point === undefined ? target : { point: plan.point };

  const answer = await ask({
    title: `Restore ${app} with its data`,
    verb: 'Restore',
    isDestructive: true,
    text: plan.lines.join('\n\n'),
  });
  if (answer === undefined) return undefined;

  return (await runWorkflow(login, pathWith(`apps/${app}/restore-data`, confirmed))).join('\n');
}
