import { isUtf8 } from 'node:buffer';
import type { Result } from '../../foundation/base/index.ts';
import {
  encodingAdvice,
  notJson,
  parseJsonLine,
  parseRow,
  type Row,
  rowFields,
  toUtf8,
} from '../../management/backup/lines/index.ts';
import { Exit } from '../core/exit.ts';
import { lineBytesMax } from '../core/limits.ts';
import { utf8Of } from '../core/utf8.ts';
import type { FileSource } from './fileSource.ts';

/** A place in a file, and its row or the reason why that is invalid. */
export interface Entry {
  readonly place: string;
  readonly row: Result<Row, string>;
}

interface Line {
  readonly number: number;
  readonly bytes: Buffer;
}

/**
 * The rows of a file. It has one object per line, or is a single JSON text: an array of such objects, or an object with
 * keys and values.
 */
export async function* entriesOf(source: FileSource): AsyncGenerator<Entry> {
  if (await isOneText(source)) {
    const objects = objectsIn(await parseWhole(source));
    for (const [i, object] of objects.entries()) yield { place: `entry ${i + 1}`, row: parseRow(object) };
  } else {
    for await (const { number, bytes } of linesOf(source)) yield { place: `line ${number}`, row: parseJsonLine(bytes) };
  }
}

/** Whether the file is a single JSON text: its first line is not a complete object, or it is the only line. */
async function isOneText(source: FileSource): Promise<boolean> {
  const lines = linesOf(source);
  const { value: first } = await lines.next();
  if (first === undefined) return false;
  const text = first.bytes.toString('latin1').trim();
  if (text.startsWith('[')) return true;
  return text.startsWith('{') && (!text.endsWith('}') || (await lines.next()).done === true);
}

async function parseWhole(source: FileSource): Promise<unknown> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of textOf(source)) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > lineBytesMax) {
      const advice = `Write one object per line: ${source.through("jq -c '.[]'", 'import')}`;
      throw refusal(source, `is one JSON text of more than ${lineBytesMax / 2 ** 20} MiB`, advice);
    }
  }

  const whole = Buffer.concat(chunks);
  if (!isUtf8(whole))
    throw refusal(source, 'is not UTF-8', `${encodingAdvice}. Convert it: ${source.through(toUtf8, 'import')}`);

  try {
    return JSON.parse(whole.toString());
  } catch (error) {
    const advice = `If it has several objects, write one a line: ${source.through('jq -c .', 'import')}`;
    throw refusal(source, `is ${notJson(error)}`, advice);
  }
}

/**
 * The rows of a JSON text: the items of an array, an object with the fields of a row, or each key of another object
 * with its value.
 */
function objectsIn(parsed: unknown): readonly unknown[] {
  if (Array.isArray(parsed)) return parsed;
  const named = Object.entries(parsed as object);
  if (named.length === 0 || named.some(([name]) => rowFields.includes(name))) return [parsed];
  return named.map(([key, value]) => ({ key, value }));
}

/** The lines that are not blank, with their numbers. */
async function* linesOf(source: FileSource): AsyncGenerator<Line> {
  let number = 0;
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of textOf(source)) {
    const bytes = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    let at = 0;
    for (let end = bytes.indexOf(10); end >= 0; end = bytes.indexOf(10, at)) {
      number++;
      const line = bytes.subarray(at, end);
      at = end + 1;
      if (!isBlank(line)) yield { number, bytes: line };
    }

    rest = bytes.subarray(at);
    if (rest.length > lineBytesMax) {
      throw refusal(source, `has a line ${number + 1} of more than ${lineBytesMax / 2 ** 20} MiB, which is the limit`);
    }
  }
  if (!isBlank(rest)) yield { number: number + 1, bytes: rest };
}

function isBlank(line: Buffer): boolean {
  return line.every((byte) => byte === 32 || byte === 9 || byte === 13);
}

/** The file in UTF-8. */
export async function* textOf(source: FileSource): AsyncGenerator<Buffer> {
  try {
    yield* utf8Of(source.chunks());
  } catch (error) {
    if (error instanceof TypeError) throw refusal(source, 'is not valid UTF-16');
    throw error;
  }
}

export function refusal(source: FileSource, what: string, advice = ''): Exit {
  return new Exit(1, `${source.name} ${what}. Nothing was imported. ${advice}`.trimEnd());
}
