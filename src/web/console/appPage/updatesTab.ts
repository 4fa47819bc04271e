import type { ComponentChildren, JSX } from 'preact';
import {
  type AppUpdatesReport,
  type LoginReport,
  type RehearsalReport,
  textOfChanges,
  type UpdateReport,
  versionsOf,
} from '../../../management/httpApi/index.ts';
import { action, perform } from '../parts/actions.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { moment, sentence } from '../parts/format.ts';
import { block, button, card, facts, link, note, prose, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { notice } from '../parts/notice.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';
import { runWorkflow } from '../parts/workflows.ts';
import type { TabProps } from './appPage.ts';

const refreshMs = 5_000;
const titles = ['Service', 'Runs', 'Available', 'State', 'Action'];
const modes = { act: 'applies updates', advise: 'only rehearses updates', off: 'updates nothing by itself' } as const;
const severities = { passed: 'good', failed: 'bad', unknown: 'warn' } as const;

/** The newer images of an application. */
export function UpdatesTab({ app, login }: TabProps): JSX.Element {
  const all = useJson<readonly AppUpdatesReport[]>('updates', refreshMs);
  const report = all.value?.find((one) => one.app === app.name);
  const none = note('It has no image that follows a tag. A preview, a build and a digest get no updates.');
  if (report === undefined)
    return card(
      'Updates',
      undefined,
      whenLoaded(all, () => none),
    );

  return stack(
    card('Updates', mayDeploy(login) && checkButton(app.name, login), updatesOf(report, login)),
    report.updates.map(({ changes, rehearsal }) => rehearsal && rehearsalCard(changes[0]!.service, rehearsal)),
  );
}

function updatesOf(report: AppUpdatesReport, login: LoginReport): ComponentChildren {
  const { app, mode, checkedMs, problem, updates, announcements, last } = report;
  const rowOf = (update: UpdateReport): readonly ComponentChildren[] => [
    prose(update.changes.map(({ service }) => service).join(', ')),
    ...versionsOf(update.changes[0]!).map((version) => prose(version)),
    prose(update.state, note(sentence(update.reason))),
    mayDeploy(login) && !['rehearsing', 'applying'].includes(update.state) && updateButtons(app, update, login),
  ];
  const empty = checkedMs === undefined || problem !== undefined ? 'No update is known.' : 'Its images are up to date.';

  return [
    table('Updates', titles, updates, rowOf, empty),
    facts([
      ['Checked', checkedMs === undefined ? 'not with the present images' : moment(checkedMs)],
      ['Problem', problem && toned('bad', sentence(problem))],
      ...announcements.map(
        ({ service, reference, reason }) => [service, `${reference} is left to you, because ${reason}.`] as const,
      ),
      ['Last update', last && `${moment(last.atMs)}: ${last.text}`],
      ['Policy', link(linkTo('policy'), modes[mode])],
    ]),
  ];
}

function rehearsalCard(service: string, { outcome, reason, atMs, output = [] }: RehearsalReport): JSX.Element {
  return card(
    `Rehearsal of ${service}`,
    note(moment(atMs)),
    toned(severities[outcome], sentence(`${outcome}, because ${reason}`)),
    output.length > 0 && block(`Output of ${service}`, output.join('\n')),
  );
}

function checkButton(app: string, login: LoginReport): JSX.Element {
  const check = async (): Promise<string> => {
    notice.set({ severity: 'warn', text: 'Asking the registries …' });
    await runWorkflow(login, `apps/${app}/check-updates`);

    return `The images of ${app} are checked.`;
  };

  return button('Check now', () => perform(check));
}

function updateButtons(
  app: string,
  { changes, rehearsal, isRehearsed }: UpdateReport,
  login: LoginReport,
): ComponentChildren {
  const { service } = changes[0]!;
  const isUnknown = rehearsal?.outcome === 'unknown';
  const run = async (step: string, query = {}): Promise<string> =>
    (await runWorkflow(login, pathWith(`apps/${app}/${step}`, { service, ...query }))).join('\n');

  const rehearsing = {
    title: `Rehearse the update of ${app}.${service}`,
    verb: 'Rehearse',
    text: `It is tried ${textOfChanges(changes)} on a copy of the data. ${app} does not change.`,
    command: `selfman updates rehearse ${app}.${service}`,
  };
  const before = isUnknown ? 'Its rehearsal has proved nothing.' : 'It goes on only if its rehearsal has passed.';
  const applying = {
    title: `Update ${app}.${service}`,
    verb: 'Update',
    text: `It goes ${textOfChanges(changes)}. ${before} Clients wait while it starts. If it fails, the old release returns with its data.`,
    command: `selfman updates apply ${app}.${service}${isUnknown ? ' --accept-unknown' : ''}`,
  };

  const apply = async (): Promise<string> => {
    if (isUnknown) return run('update', { 'accept-unknown': '' });
    if (!isRehearsed) await run('rehearse');

    return run('update');
  };

  return [action('Rehearse', rehearsing, () => run('rehearse')), action('Update', applying, apply)];
}
