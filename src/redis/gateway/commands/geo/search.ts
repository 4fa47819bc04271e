import type { Key } from '../../../../foundation/base/index.ts';
import { type CollectionQuery, type SimpleAnswer, scoreOf } from '../../../../store/command/index.ts';
import { geoFirstPageRows, geoPageRowsMax } from '../../limits.ts';
import type { Plan, ProcedureStore } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { plainly } from '../collections/sortedSets.ts';
import { executeOrAbort, executeOrRefuse, procedure, Refusal } from '../procedures/procedure.ts';
import { type Point, pointOfScore, scoresOf, type Tile } from './geohash.ts';
import { sayDistance, sayPoint } from './geoRender.ts';
import { detailFlags, parseSearch, type Search } from './searchOptions.ts';
import { coveringTiles, distanceWithin, partsInReach } from './shape.ts';

interface Member {
  readonly name: Key;
  readonly score: number;
}

interface Match extends Member {
  /** In the unit of the request. */
  readonly distance: number;
}

type Read = (at: CollectionQuery) => SimpleAnswer;

/** GEOSEARCH, GEORADIUS and their variants. */
export function planSearch(request: Request): Plan {
  const search = parseSearch(request);
  if ('error' in search) return search;

  const { key, to } = search;
  if (to === undefined)
    return procedure('read', [key], (store, reply) => sayMatches(reply, find(store, search), search));

  return procedure('write', [key, to], (store, reply) => {
    const members = find(store, search).map(({ name, score, distance }) => ({
      name,
      score: search.storesDistance ? distance : score,
    }));
    executeOrRefuse(store, { kind: 'delete', keys: [to] });
    if (members.length > 0)
      executeOrAbort(store, { kind: 'collectionEdit', key: to, of: 'sortedSet', does: { ...plainly, members } });
    reply.integer(members.length);
  });
}

function find(store: ProcedureStore, search: Search): Match[] {
  const { key, flags, count = Infinity } = search;
  const read: Read = (at) => executeOrRefuse(store, { kind: 'collectionRead', key, of: 'sortedSet', at });
  const size = read({ kind: 'size' });
  if (size.kind !== 'integer' || size.value === 0) return [];

  const matches = collect(read, search, Number(size.value), flags.has('any') ? count : Infinity);
  const order = search.order ?? (count < Infinity && !flags.has('any') ? 'asc' : undefined);
  if (order !== undefined)
    matches.sort((a, b) => (order === 'asc' ? a.distance - b.distance : b.distance - a.distance));
  store.charge(matches.length);
  return matches.slice(0, count);
}

function collect(read: Read, search: Search, size: number, countMax: number): Match[] {
  const center = centerOf(read, search);
  const { shape, unitMeters } = search.area;
  const matches: Match[] = [];

  // Smaller tiles cost more reads, and save members.
  const times = size > geoPageRowsMax ? 2 : 0;
  for (const tile of coveringTiles(shape, center).flatMap((one) => partsInReach(shape, center, one, times))) {
    for (const { name, score } of membersIn(read, tile)) {
      const meters = distanceWithin(shape, center, pointOfScore(score));
      if (meters !== undefined && matches.push({ name, score, distance: meters / unitMeters }) >= countMax)
        return matches;
    }
  }

  return matches;
}

function centerOf(read: Read, { center }: Search): Point {
  if (typeof center !== 'string') return center;
  const answer = read({ kind: 'values', names: [center] });
  const found = answer.kind === 'many' ? answer.answers[0] : undefined;
  if (found?.kind !== 'value') throw new Refusal('ERR could not decode requested zset member');
  return pointOfScore(scoreOf(found.value)!);
}

/** Reads page by page, so that a search can end early. `skip` counts the members that were read at the score `from`. */
function* membersIn(read: Read, tile: Tile): Generator<Member> {
  let { from, to } = scoresOf(tile);
  for (let skip = 0, countMax = geoFirstPageRows; ; countMax = Math.min(2 * countMax, geoPageRowsMax)) {
    const span = { kind: 'scores', from, withoutFrom: false, to, withoutTo: true } as const;
    const page = read({ kind: 'selected', selection: { span, isDown: false, skip, countMax } });
    if (page.kind !== 'elements') return;

    for (const { name, value } of page.elements) {
      const score = scoreOf(value)!;
      skip = score === from ? skip + 1 : 1;
      from = score;
      yield { name, score };
    }

    if (page.elements.length < countMax) return;
  }
}

function sayMatches(reply: ReplyWriter, matches: readonly Match[], { flags }: Search): void {
  const details = detailFlags.filter((flag) => flags.has(flag)).length;
  reply.array(matches.length);
  for (const { name, score, distance } of matches) {
    if (details > 0) reply.array(1 + details);
    reply.bulkKey(name);
    if (flags.has('withdist')) sayDistance(reply, distance);
    if (flags.has('withhash')) reply.integer(Math.trunc(score));
    if (flags.has('withcoord')) sayPoint(reply, pointOfScore(score));
  }
}
