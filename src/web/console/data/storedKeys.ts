import { editScript } from '../../../management/httpApi/index.ts';
import { wholeCharacters } from './byteText.ts';
import { type CollectionType, collectionTypes, type EditedValue, type Page, textOf } from './collectionTypes.ts';
import type { RunCommands } from './commands.ts';

const keysPerPage = 50;
/** The scans that look for the first key of a page, and the keys that each further one reads. */
const scansMax = 40;
const keysPerSearch = 250;
/** The sizes of a page of elements. The next one is tried if a page is too large. */
const pageSizes = [50, 8, 1];
/** Longer strings are shown in part, and cannot be edited. */
const stringBytesMax = 256 * 1024;

export interface StoredKey extends Page {
  readonly type: string;
  readonly ttlMs: number;
  /** The bytes of a string, or the elements of a collection. */
  readonly length: number;
  /** The start of a string. */
  readonly bytes: string;
  /** Why the elements cannot be read. */
  readonly problem?: string;
}

/** Returns a page of the keys with a prefix. A scan leaves out the keys of other users, so it may have to go on. */
export async function readKeys(run: RunCommands, prefix: string, cursor: string) {
  const pattern = `${prefix.replace(/[*?[\]\\]/g, '\\$&')}*`;
  const scan = async (from: string, count: number) =>
    (await run(['SCAN', from, 'MATCH', pattern, 'COUNT', String(count)]))[0] as [string, string[]];
  let [next, names] = await scan(cursor, keysPerPage);
  for (let i = 0; i < scansMax && names.length === 0 && next !== '0'; i++)
    [next, names] = await scan(next, keysPerSearch);

  const types = names.length === 0 ? [] : await run(...names.map((key) => ['TYPE', key]));
  return { keys: names.map((key, i) => ({ key, type: String(types[i]) })), next: next === '0' ? undefined : next };
}

export async function readKey(run: RunCommands, key: string, cursor: string | undefined): Promise<StoredKey> {
  const [type, ttl] = await run(['TYPE', key], ['PTTL', key]);
  const empty = { type: String(type), ttlMs: Number(ttl), bytes: '', elements: [], next: undefined };
  const collection = collectionTypes[empty.type];
  if (collection !== undefined)
    return { ...empty, ...(await readElements(run, collection, key, cursor ?? collection.first)) };

  const [length, start] = await run(['STRLEN', key], ['GETRANGE', key, '0', String(stringBytesMax - 1)]);
  const bytes = Number(length) > stringBytesMax ? wholeCharacters(String(start)) : String(start);
  return { ...empty, length: Number(length), bytes };
}

async function readElements(run: RunCommands, type: CollectionType, key: string, cursor: string) {
  const length = Number((await run([type.length, key]))[0]);
  let problem = '';
  for (const count of pageSizes) {
    try {
      return { length, ...type.parse((await run(type.read(key, cursor, count)))[0]!, { cursor, count, length }) };
    } catch (error) {
      problem = (error as Error).message;
      if (!/replies exceed|answer is larger/.test(problem)) throw error;
    }
  }
  return { length, problem };
}

/** An edit is refused, because the value is not the one that the user saw. */
export class ValueChanged extends Error {
  /** Undefined if the value is gone. */
  readonly current: string | undefined;

  constructor(current: string | undefined) {
    const next = current === undefined ? 'It does not exist any more.' : `Save again to replace: ${textOf(current)}`;
    super(`The value has changed since it was shown. Nothing was saved. ${next}`);
    this.current = current;
  }
}

/**
 * Writes a value if it is still the one that the user saw. While the dialog was open the key may have expired, or its
 * list may have moved.
 */
export async function writeIfUnchanged(
  run: RunCommands,
  { key, type, name }: EditedValue,
  seen: string,
  value: string,
): Promise<void> {
  const words = [editScript, '1', key, type, name];
  // The digest stands for the old value, because both values may not fit into one request.
  const [found, digest = ''] = ((await run(['EVAL_RO', ...words]))[0] ?? []) as readonly string[];
  if (found !== seen || (await run(['EVAL', ...words, digest, value]))[0] === null) throw new ValueChanged(found);
}
