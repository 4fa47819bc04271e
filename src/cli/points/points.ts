import type { PointReport } from '../../management/httpApi/index.ts';
import { change } from '../apps/apps.ts';
import { runWorkflow } from '../apps/operationFollower.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { printJson, size, table, timeText } from '../core/format.ts';

export async function listPoints(
  name: string | undefined,
  { json, ...flags }: PeerFlags & { readonly json?: boolean },
): Promise<void> {
  const query = name === undefined ? '' : `?${new URLSearchParams({ app: name })}`;
  const points = await fetchJson<readonly PointReport[]>(`/points${query}`, flags);
  if (json) return printJson(points);
  if (points.length === 0)
    return console.log(`There is no restore point. To take one: selfman points create ${name ?? 'NAME'}`);

  const rows = points.map((point) => [
    point.app,
    point.name,
    timeText(point.atMs),
    `v${point.release}`,
    size(point.bytes),
    point.by,
    point.title,
  ]);
  console.log(table(['APP', 'POINT', 'TAKEN', 'RELEASE', 'SIZE', 'BY', 'NOTE'], rows));

  for (const { app, name: point, uncovered, lost } of points) {
    for (const part of uncovered) console.log(`${point} of ${app} lacks ${part.name}, because ${part.reason}.`);
    for (const part of lost) console.log(`${point} of ${app} has lost ${part.name}, because ${part.reason}.`);
  }
}

export async function createPoint(
  name: string,
  { note, ...flags }: PeerFlags & { readonly note?: string },
): Promise<void> {
  const query = note === undefined ? '' : `?${new URLSearchParams({ note })}`;

  await runWorkflow(`/apps/${name}/points${query}`, 'The restore point', 'No restore point was taken', flags);
}

export async function deletePoint(name: string, point: string, flags: PeerFlags): Promise<void> {
  await change(`/apps/${name}/points/${encodeURIComponent(point)}`, flags, undefined, 'DELETE');

  console.log(`${point} of ${name} is deleted.`);
}
