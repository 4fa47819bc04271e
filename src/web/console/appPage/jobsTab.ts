import type { ComponentChildren, JSX } from 'preact';
import type { AppReport, LoginReport } from '../../../management/httpApi/index.ts';
import { logLink } from '../apps/appFacts.ts';
import { action } from '../parts/actions.ts';
import { sendChange } from '../parts/changeRequests.ts';
import { moment } from '../parts/format.ts';
import { card, code, link, note, prose, stack, table, toned } from '../parts/layout.ts';
import { pathWith } from '../parts/requests.ts';
import type { TabProps } from './appPage.ts';

const jobTitles = ['Job', 'Schedule in UTC', 'Last success', 'Problem', 'Action'];
const runStates = { placed: 'starting', begun: 'running', done: 'done', failed: 'failed', lost: 'lost' } as const;

/** The scheduled jobs, and the last runs of jobs and release commands. */
export function JobsTab({ app, login }: TabProps): JSX.Element {
  const jobRow = ({
    name,
    schedule,
    succeededAtMs,
    stuck,
  }: AppReport['jobs'][number]): readonly ComponentChildren[] => [
    name,
    code(schedule),
    succeededAtMs === undefined ? 'none' : moment(succeededAtMs),
    stuck ? prose(toned('warn', `${stuck.id} has not ended, ${stuck.skipped} skipped`)) : lastFailureOf(app, name),
    login.mayOperate && runButton(app.name, name, login),
  ];
  const runRow = (run: AppReport['runs'][number]): readonly ComponentChildren[] => [
    prose(login.mayOperate ? link(logLink(app.name, run.id), run.id) : run.id),
    run.peer,
    moment(run.atMs),
    stateOfRun(run),
  ];

  return stack(
    card(
      'Jobs',
      undefined,
      table('Jobs', jobTitles, app.jobs, jobRow, 'Its file schedules no job.'),
      app.areJobsHeld && app.jobs.length > 0 && note(`They are held, because it has the data of ${app.dataFrom}.`),
    ),
    card(
      'Runs',
      undefined,
      table('Runs', ['Run', 'Peer', 'Time', 'State'], app.runs.toReversed(), runRow, 'None yet.'),
    ),
  );
}

function runButton(app: string, job: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Run ${job} of ${app}`,
    verb: 'Run',
    text: 'It runs once, with the live release. Its schedule stays.',
    command: `selfman run ${app}.${job}`,
  };

  return action('Run now', question, async () => {
    await sendChange(login, 'POST', pathWith(`apps/${app}/run-job`, { job }));
    return `${job} is starting. Its run leads to its output.`;
  });
}

/** Returns the problem of a job whose last finished run did not succeed. */
function lastFailureOf({ runs }: AppReport, job: string): JSX.Element | undefined {
  const own = runs.filter(({ id, isCancelled }) => id.startsWith(`${job}@`) && !isCancelled);
  const last = own.findLast(({ state }) => state !== 'placed' && state !== 'begun');

  return last === undefined || last.state === 'done' ? undefined : stateOfRun(last);
}

function stateOfRun({ state, problem, isCancelled }: AppReport['runs'][number]): JSX.Element {
  if (isCancelled) return prose(`cancelled: ${problem}`);

  return prose(problem === '' ? runStates[state] : toned('bad', `${state}: ${problem}`));
}
