import type { ComponentChildren, JSX } from 'preact';
import { type AppReport, isRollingOut, type PointReport } from '../../../management/httpApi/index.ts';
import { commitText } from '../apps/appFacts.ts';
import { mayDeploy } from '../parts/changeRequests.ts';
import { moment } from '../parts/format.ts';
import { card, note, prose, table, toned } from '../parts/layout.ts';
import type { TabProps } from './appPage.ts';
import { usePoints } from './dataTab.ts';
import { restoreButton, rollbackButton } from './undoActions.ts';

type Release = AppReport['releases'][number];

const titles = ['Release', 'State', 'Cause', 'Commit', 'Made', 'Action'];
const causes = {
  deployment: 'deployment',
  secrets: 'variables',
  domains: 'domains',
  update: 'update of images',
  'database-upgrade': 'upgrade of a database',
  copy: 'copy of another application',
  rollback: 'rollback with newer variables',
} as const;

/** The releases, the newest first. */
export function ReleasesTab(props: TabProps): JSX.Element {
  const { app } = props;
  const points = usePoints(app.name).value ?? [];
  const rows = table('Releases', titles, app.releases.toReversed(), (release) => [
    `v${release.number}`,
    prose(stateOf(release, app), release.failure && note(release.failure)),
    prose(causeOf(release)),
    release.commit && prose(commitText(release.commit)),
    [moment(release.atMs), release.by && note(`by ${release.by}`)],
    actionsOf(release, points, props),
  ]);

  return card('Releases', undefined, rows);
}

function stateOf({ number, wasLive, failure }: Release, app: AppReport): ComponentChildren {
  if (isRollingOut(app) && app.rollout!.to === number) return toned('warn', 'rolling out');
  if (number === app.release) return toned('good', 'live');
  if (wasLive) return 'was live';

  return failure === undefined ? 'never live' : toned('bad', 'failed');
}

/** Older peers have stored no cause. */
function causeOf({ cause, changedSecrets }: Release): string | undefined {
  if (changedSecrets?.length) return `${causes.secrets}: ${changedSecrets.join(', ')}`;

  return cause && causes[cause];
}

function actionsOf(
  { number, wasLive }: Release,
  points: readonly PointReport[],
  { app, login }: TabProps,
): ComponentChildren {
  if (!wasLive || number === app.release || !mayDeploy(login)) return undefined;

  const hasPoint = points.some(({ cause, release }) => cause === 'release' && release === number);
  return [
    rollbackButton('Roll back', app.name, number, login),
    hasPoint && restoreButton('With data', app.name, { release: number }, login),
  ];
}
