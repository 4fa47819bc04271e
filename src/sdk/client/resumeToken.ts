import {
  type Bytes,
  failure,
  intersection,
  type Range,
  type Result,
  reservedFrom,
  success,
} from '../../foundation/base/index.ts';
import { ChangeFeed } from '../../store/router/index.ts';
import { invalid, type StoreError } from './storeError.ts';

/** The watch that a token is meant to continue. */
export interface TokenUse {
  /** Empty if it is not known, or while older peers run, which could not read a token that names it. */
  readonly systemId: string;
  readonly range: Range;
  /** Whether the query names its range. Otherwise the token may cover any part of it. */
  readonly isExact: boolean;
}

const advice = 'Use the field `resume` of an earlier change of the same watch, or none to see only new changes';

/** Two digits for each byte. */
const digits = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

/** The positions of a feed in hexadecimal, followed by a dot and the id of the system if there is one. */
export function tokenOf({ token }: ChangeFeed, systemId: string): string {
  let text = '';
  for (const byte of token) text += digits[byte];
  return systemId === '' ? text : `${text}.${systemId}`;
}

/** The feed that continues after a token. Permissions are checked for the range, so the token may not reach beyond it. */
export function feedOf(token: string, { systemId, range, isExact }: TokenUse): Result<ChangeFeed, StoreError> {
  const refuse = (reason: string) => failure(invalid('malformed', `${reason}. ${advice}`));
  const [, positions = '', system = ''] = /^([0-9a-f]+)(?:\.([0-9a-f]+))?$/.exec(token) ?? [];
  const feed = positions.length % 2 === 0 ? ChangeFeed.resume(bytesOfHex(positions)) : undefined;
  const covered = feed && rangeOf(feed);
  if (feed === undefined || covered === undefined) return refuse('invalid resume token');
  if (system !== '' && systemId !== '' && system !== systemId) return refuse('the resume token is of another system');

  const allowed = isExact ? range : intersection(range, covered);
  const fits = allowed !== undefined && allowed.from === covered.from && allowed.to === covered.to;
  return fits ? success(feed) : refuse('the resume token is of a watch of other keys');
}

/** The keys that a feed covers; undefined if its pieces are empty, overlap, leave gaps or name reserved keys. */
function rangeOf({ pieces }: ChangeFeed): Range | undefined {
  const sorted = [...pieces].sort((a, b) => (a.from < b.from ? -1 : 1));
  const isWhole = sorted.every((piece, i) => isOfUsers(piece) && (i === 0 || piece.from === sorted[i - 1]!.to));
  return isWhole ? { from: sorted[0]!.from, to: sorted.at(-1)!.to } : undefined;
}

function isOfUsers({ from, to }: Range): boolean {
  return to === undefined ? from < reservedFrom : from < to && to < reservedFrom;
}

function bytesOfHex(text: string): Bytes {
  return Uint8Array.from({ length: text.length / 2 }, (_, i) => Number.parseInt(text.slice(2 * i, 2 * i + 2), 16));
}
