import type { Key } from '../../../../foundation/base/index.ts';
import { type Failure, fail, notAnInteger, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { type Area, boxAt, circleAt, pointAt } from './geoArguments.ts';
import type { Point } from './geohash.ts';

type Flag = 'withdist' | 'withhash' | 'withcoord' | 'any';

/** A request of GEOSEARCH, GEORADIUS or one of their variants. */
export interface Search {
  readonly key: Key;
  /** A point, or the name of a member. */
  center: Point | Key;
  area: Area;
  readonly flags: Set<Flag>;
  order?: 'asc' | 'desc';
  count?: number;
  /** The key that stores the result. */
  to?: Key;
  storesDistance?: boolean;
}

type Draft = Omit<Search, 'center' | 'area'> & Partial<Search>;

export const detailFlags = ['withdist', 'withhash', 'withcoord'] as const;

export function parseSearch(request: Request): Search | Failure {
  const name = request.word(0);
  const isStore = name === 'geosearchstore';
  const draft: Draft = { key: request.key(isStore ? 2 : 1), flags: new Set(), ...(isStore && { to: request.key(1) }) };
  let at = name.startsWith('geosearch') ? (isStore ? 3 : 2) : parseCircle(request, draft);
  while (typeof at === 'number' && at < request.count)
    at = parseOption(request, at, name, draft) ?? parsePlace(request, at, name, draft);
  if (typeof at !== 'number') return at;

  const { center, area, flags, to, count } = draft;
  if (to !== undefined && detailFlags.some((flag) => flags.has(flag))) {
    const subject = isStore ? 'GEOSEARCHSTORE' : 'STORE option in GEORADIUS';
    return fail(`ERR ${subject} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }

  if (center === undefined)
    return fail(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${request.key(0)}`);
  if (area === undefined) return fail(`ERR exactly one of BYRADIUS and BYBOX can be specified for ${request.key(0)}`);
  if (flags.has('any') && count === undefined) return fail('ERR the ANY argument requires COUNT argument');
  return { ...draft, center, area };
}

/** The fixed arguments of GEORADIUS and GEORADIUSBYMEMBER. Like the functions below, it returns the next index. */
function parseCircle(request: Request, draft: Draft): number | Failure {
  const isByMember = request.word(0).startsWith('georadiusbymember');
  const center = isByMember ? request.key(2) : pointAt(request, 2);
  if (typeof center !== 'string' && 'error' in center) return center;

  const at = isByMember ? 3 : 4;
  const area = circleAt(request, at);
  if ('error' in area) return area;

  Object.assign(draft, { center, area });
  return at + 2;
}

/** Undefined if the word is no option about the result. */
function parseOption(request: Request, at: number, name: string, draft: Draft): number | Failure | undefined {
  const word = request.word(at);
  const hasValue = at + 1 < request.count;
  if (word === 'withdist' || word === 'withhash' || word === 'withcoord' || word === 'any') draft.flags.add(word);
  else if (word === 'asc' || word === 'desc') draft.order = word;
  else if (word === 'storedist' && name === 'geosearchstore') draft.storesDistance = true;
  else if (word === 'count' && hasValue) {
    const count = numberAt(request, ++at);
    if (count === undefined) return notAnInteger;
    if (count <= 0) return fail('ERR COUNT must be > 0');
    draft.count = count;
  } else if ((word === 'store' || word === 'storedist') && hasValue && /^georadius(bymember)?$/.test(name)) {
    draft.to = request.key(++at);
    draft.storesDistance = word === 'storedist';
  } else return undefined;
  return at + 1;
}

/** The center or the shape of GEOSEARCH. */
function parsePlace(request: Request, at: number, name: string, draft: Draft): number | Failure {
  const word = name.startsWith('geosearch') ? request.word(at) : '';
  const left = request.count - at - 1;
  if (word === 'frommember' && left >= 1 && typeof draft.center !== 'object') {
    draft.center = request.key(at + 1);
    return at + 2;
  }

  if (word === 'fromlonlat' && left >= 2 && typeof draft.center !== 'string') {
    const point = pointAt(request, at + 1);
    if ('error' in point) return point;
    draft.center = point;
    return at + 3;
  }

  const isCircle = word === 'byradius' && left >= 2 && draft.area?.shape.kind !== 'box';
  const isBox = word === 'bybox' && left >= 3 && draft.area?.shape.kind !== 'circle';
  const area = isCircle ? circleAt(request, at + 1) : isBox ? boxAt(request, at + 1) : syntaxError;
  if ('error' in area) return area;

  draft.area = area;
  return at + (isCircle ? 3 : 4);
}
