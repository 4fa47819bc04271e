import { type ComponentChildren, h, type JSX } from 'preact';
import type { LoginReport, PointReport } from '../../../management/httpApi/index.ts';
import { DataCard } from '../apps/dataTable.ts';
import { action } from '../parts/actions.ts';
import { mayDeploy, sendChange } from '../parts/changeRequests.ts';
import { moment, size } from '../parts/format.ts';
import { card, note, prose, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { type Loaded, pathWith, useJson } from '../parts/requests.ts';
import { runWorkflow } from '../parts/workflows.ts';
import type { TabProps } from './appPage.ts';
import { hasData, restore, restoreButton } from './undoActions.ts';

const refreshMs = 5_000;
const titles = ['Point', 'Taken', 'Note', 'Contents', 'Size', 'Action'];
const explanation =
  'A point has the release and the data of one moment, and stays for a week. Each release and each restore takes one first. Points are no backups.';

export function usePoints(app: string): Loaded<readonly PointReport[]> {
  return useJson(pathWith('points', { app }), refreshMs);
}

/** The databases and folders of an application, and its restore points. */
export function DataTab({ app, login }: TabProps): JSX.Element {
  const points = usePoints(app.name);
  const tools = mayDeploy(login) && hasData(app) && [takeButton(app.name, login), timeButton(app.name, login)];
  const empty = hasData(app) ? 'None yet.' : 'None, because it has no volume, database or store.';

  const rowOf = (point: PointReport): readonly ComponentChildren[] => [
    point.name,
    [moment(point.atMs), note(`by ${point.by}`)],
    prose(point.title),
    contentsOf(point),
    size(point.bytes),
    mayDeploy(login) && [
      point.lost.length === 0 && restoreButton('Restore', app.name, { point: point.name }, login),
      deleteButton(point, login),
    ],
  ];

  return stack(
    h(DataCard, { app: app.name, login }),
    card(
      'Restore points',
      tools,
      whenLoaded(points, (all) => table('Restore points', titles, all.toReversed(), rowOf, empty)),
      note(explanation),
    ),
  );
}

function contentsOf({ release, parts, uncovered, lost }: PointReport): JSX.Element {
  return prose(
    [`v${release}`, ...parts.map(({ name }) => name)].join(', '),
    uncovered.map(({ name, reason }) => note(toned('warn', `It lacks ${name}, because ${reason}.`))),
    lost.map(({ name, reason }) => note(toned('bad', `It has lost ${name}, because ${reason}.`))),
  );
}

function takeButton(app: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Take a restore point of ${app}`,
    verb: 'Take it',
    text: 'Writes wait for a moment.',
    fields: [{ label: 'Note', isOptional: true }],
    command: `selfman points create ${app}`,
  };

  return action('Take a point', question, async ([text]) => {
    const messages = await runWorkflow(login, pathWith(`apps/${app}/points`, { note: text || undefined }));
    return messages.join('\n');
  });
}

function timeButton(app: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Restore ${app} to a time`,
    verb: 'Show the plan',
    fields: [{ label: 'Time, in the zone of this browser', kind: 'time' }],
    command: `selfman apps restore ${app} --at TIME`,
  } as const;

  return action('Restore to a time', question, ([time]) => restore(app, { at: new Date(time!).toISOString() }, login));
}

function deleteButton({ app, name }: PointReport, login: LoginReport): JSX.Element {
  const question = {
    title: `Delete ${name} of ${app}`,
    verb: 'Delete',
    isDestructive: true,
    text: 'You can no longer go back to it. The present data stays as it is.',
    command: `selfman points delete ${app} ${name}`,
  };

  return action('Delete', question, async () => {
    await sendChange(login, 'DELETE', `apps/${app}/points/${name}`);
    return `${name} of ${app} is deleted.`;
  });
}
