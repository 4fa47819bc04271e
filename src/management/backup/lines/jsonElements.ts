import { isUtf8 } from 'node:buffer';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { bytesOfScore, type CollectionKind, fieldExpiryMsMax } from '../../../store/command/index.ts';
import { type CollectionRow, isSequence, textOfScore } from './collectionRow.ts';
import { earliestExpiryMs } from './limits.ts';
import { elementOfJson, isOrdered, jsonOfStream } from './streamJson.ts';

const kinds = ['set', 'hash', 'list', 'sortedSet', 'stream'] as const;
/** Fields for elements in a line of JSON. Those with `64` hold base64, for elements of which any is not valid UTF-8. */
export const elementFields = [
  'set',
  'set64',
  'hash',
  'hash64',
  'list',
  'list64',
  'sortedSet',
  'sortedSet64',
  'stream',
  'stream64',
] as const;
type Field = (typeof elementFields)[number];
type One = CollectionRow['elements'][number];
type Found = Pick<CollectionRow, 'of' | 'at' | 'elements'>;

const infinite = /^-?inf$/;

/**
 * The JSON fields for a collection. Sets and lists are arrays of values; a list also has `at`, the index of its first
 * element here. Hashes and sorted sets are arrays of pairs; scores are strings, and a field may have its expiry as a third item. Streams are arrays of objects, with `at`.
 */
export function spelledElements({ of, at, elements }: CollectionRow): object {
  if (of === 'stream') {
    const { isText, items } = jsonOfStream(elements);
    return { [isText ? of : `${of}64`]: items, ...(at > 0 ? { at } : {}) };
  }

  const isText = elements.every(({ name, value }) => isUtf8(name) && (of === 'sortedSet' || isUtf8(value)));
  const spell = (bytes: Buffer): string => bytes.toString(isText ? 'utf8' : 'base64');
  const spellOne = ({ name, value, expiresAtMs }: One): unknown => {
    if (expiresAtMs !== undefined) return [spell(name), spell(value), expiresAtMs];
    if (of === 'sortedSet') return [spell(name), textOfScore(value)];
    return of === 'hash' ? [spell(name), spell(value)] : spell(of === 'set' ? name : value);
  };

  return { [isText ? of : `${of}64`]: elements.map(spellOne), ...(of === 'list' && at > 0 ? { at } : {}) };
}

export function parseElements(field: Field, named: Readonly<Record<string, unknown>>): Result<Found, string> {
  const others = [...elementFields, 'value', 'value64'].filter((name) => name !== field && named[name] !== undefined);
  if (others.length > 0) return failure(`it has both ${field} and ${others[0]}: keep one of them`);

  const of = kinds.find((kind) => field === kind || field === `${kind}64`) ?? 'set';
  const at = named['at'] ?? 0;
  if (!Number.isSafeInteger(at) || Number(at) < 0 || (!isSequence(of) && at !== 0)) {
    return failure('at must be the index of the first element of a list, a whole number');
  }

  const listed = listOf(named[field], of);
  const encoding = field.endsWith('64') ? 'base64' : 'utf8';
  const elements = Array.isArray(listed) ? listed.map((one) => elementOf(one, of, encoding)) : [undefined];
  if (elements.includes(undefined)) {
    const further = of === 'hash' ? ', each with an optional expiry in milliseconds since 1970' : '';
    return failure(`${field} must be a list of ${forms[of]}${encoding === 'base64' ? ' in base64' : ''}${further}`);
  }

  if (elements.length === 0) return failure(`${field} is empty: leave out keys without elements`);
  if (of === 'stream' && !isOrdered(elements as Found['elements']))
    return failure(
      `${field} is out of order: list entries by ascending id, then lastId, groups, consumers and pending entries`,
    );

  return success({ of, at: Number(at), elements: elements as Found['elements'] });
}

/** Converts an object to pairs, if the collection has pairs. */
function listOf(given: unknown, of: CollectionKind): unknown {
  const isObject = typeof given === 'object' && given !== null && !Array.isArray(given);
  return isObject && (of === 'hash' || of === 'sortedSet') ? Object.entries(given) : given;
}

const forms: Readonly<Record<CollectionKind, string>> = {
  set: 'values',
  list: 'values',
  hash: 'pairs of a field and a value',
  sortedSet: 'pairs of a member and a score',
  stream: 'entries such as {"id":"1-0","fields":["name","value"]}',
};

function elementOf(one: unknown, of: CollectionKind, encoding: 'base64' | 'utf8'): One | undefined {
  if (of === 'stream') return elementOfJson(one, (value) => bytesOfJson(value, encoding));

  const pair: unknown[] = of === 'set' ? [one, ''] : of === 'list' ? ['', one] : Array.isArray(one) ? one : [];
  const [, , expiresAtMs] = pair;
  const expires = of === 'hash' && pair.length === 3 && isExpiry(expiresAtMs);
  if (pair.length !== 2 && !expires) return undefined;

  const name = bytesOfJson(pair[0], encoding);
  const value = bytesOfJson(pair[1], encoding);
  const given = of === 'sortedSet' ? scoreBytes(pair[1]) : value;
  return name === undefined || given === undefined
    ? undefined
    : { name, value: given, ...(expires && { expiresAtMs }) };
}

function isExpiry(given: unknown): given is number {
  return Number.isSafeInteger(given) && Number(given) >= earliestExpiryMs && Number(given) <= fieldExpiryMsMax;
}

function bytesOfJson(value: unknown, encoding: 'base64' | 'utf8'): Buffer | undefined {
  if (encoding === 'base64') return isBase64(value) ? Buffer.from(value, encoding) : undefined;
  const text = textOfJson(value);
  return isWhole(text) ? Buffer.from(text) : undefined;
}

function scoreBytes(given: unknown): Buffer | undefined {
  const text = typeof given === 'number' ? String(given) : given;
  if (typeof text !== 'string' || text.trim() === '') return undefined;
  const score = infinite.test(text) ? Number(text.replace('inf', 'Infinity')) : Number(text);
  return Number.isNaN(score) ? undefined : Buffer.from(bytesOfScore(score));
}

/** A string unchanged, any other JSON value as its JSON text. */
export function textOfJson(value: unknown): string {
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}

export function isBase64(value: unknown): value is string {
  return typeof value === 'string' && /^[A-Za-z0-9+/]*={0,2}$/.test(value);
}

/** False if the text has half a surrogate pair, which JSON allows as `"\ud800"` but UTF-8 cannot encode. */
export function isWhole(text: string): boolean {
  return !/\p{Surrogate}/u.test(text);
}
