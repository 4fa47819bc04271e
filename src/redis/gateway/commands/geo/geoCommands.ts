import type { Key } from '../../../../foundation/base/index.ts';
import { scoreOf } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf, twoKeys } from '../../commandEntry.ts';
import { type Plan, syntaxError } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { plansOf } from '../collections/collectionPlans.ts';
import { plainly } from '../collections/sortedSets.ts';
import { rendererOf } from '../render.ts';
import { pointAt, unitAt } from './geoArguments.ts';
import { geohashOf, type Point, pointOfScore, scoreOfPoint } from './geohash.ts';
import { sayDistance, sayPoint } from './geoRender.ts';
import { planSearch } from './search.ts';
import { distanceBetween } from './shape.ts';

const entry = entriesOf('geo');
const { read, edit } = plansOf('sortedSet');
const mayStore = 'write denyoom movablekeys';

/** Sorted sets whose scores are places on the earth. */
export const geoCommands: readonly CommandEntry[] = [
  entry('geoadd', -5, 'write denyoom', '3.2.0', 'Adds members with their coordinates to a sorted set.', planAdd),
  entry('geopos', -2, 'readonly', '3.2.0', 'Returns the coordinates of members.', planPositions),
  entry('geohash', -2, 'readonly', '3.2.0', 'Returns the geohashes of members.', planHashes),
  entry('geodist', -4, 'readonly', '3.2.0', 'Returns the distance between two members.', planDistance),
  entry('geosearch', -7, 'readonly', '6.2.0', 'Returns the members in a circle or a box.', planSearch),
  entry('geosearchstore', -8, 'write denyoom', '6.2.0', 'Stores the result of a search.', planSearch, twoKeys),
  entry('georadius', -6, mayStore, '3.2.0', 'Returns or stores the members near a point.', planSearch),
  entry('georadius_ro', -6, 'readonly', '3.2.10', 'Returns the members near a point.', planSearch),
  entry('georadiusbymember', -5, mayStore, '3.2.0', 'Returns or stores the members near a member.', planSearch),
  entry('georadiusbymember_ro', -5, 'readonly', '3.2.10', 'Returns the members near a member.', planSearch),
];

/** GEOADD key [NX | XX] [CH] longitude latitude member ... */
function planAdd(request: Request): Plan {
  const given = new Set<string>();
  let at = 2;
  while (at < request.count && ['nx', 'xx', 'ch'].includes(request.word(at))) given.add(request.word(at++));
  if (at === request.count || (request.count - at) % 3 !== 0 || (given.has('nx') && given.has('xx')))
    return syntaxError;

  const members: { name: Key; score: number }[] = [];
  for (; at < request.count; at += 3) {
    const point = pointAt(request, at);
    if ('error' in point) return point;
    members.push({ name: request.key(at + 2), score: scoreOfPoint(point) });
  }

  const when = given.has('nx') ? 'absent' : given.has('xx') ? 'present' : 'always';
  return edit(request, { ...plainly, members, when, countsChanged: given.has('ch') });
}

/** Reads the points of members. Those of missing members are undefined. */
function planPoints(
  request: Request,
  names: readonly Key[],
  say: (reply: ReplyWriter, points: readonly (Point | undefined)[]) => void,
): Plan {
  const renderReply = rendererOf('many', (reply, { answers }) => {
    const points = answers.map((one) => (one.kind === 'value' ? pointOfScore(scoreOf(one.value)!) : undefined));
    say(reply, points);
  });
  return read(request, { kind: 'values', names }, renderReply);
}

function planPositions(request: Request): Plan {
  return planPoints(request, request.keys(2), (reply, points) => {
    reply.array(points.length);
    for (const point of points) {
      if (point === undefined) reply.nilArray();
      else sayPoint(reply, point);
    }
  });
}

function planHashes(request: Request): Plan {
  return planPoints(request, request.keys(2), (reply, points) => {
    reply.array(points.length);
    for (const point of points) {
      if (point === undefined) reply.nil();
      else reply.bulkKey(geohashOf(point));
    }
  });
}

function planDistance(request: Request): Plan {
  if (request.count > 5) return syntaxError;
  const unitMeters = request.count === 5 ? unitAt(request, 4) : 1;
  if (typeof unitMeters !== 'number') return unitMeters;
  return planPoints(request, [request.key(2), request.key(3)], (reply, [a, b]) => {
    if (a === undefined || b === undefined) reply.nil();
    else sayDistance(reply, distanceBetween(a, b) / unitMeters);
  });
}
