import { isUtf8 } from 'node:buffer';
import { pipeline, Readable } from 'node:stream';
import { CsvError, parse } from 'csv-parse';
import { failure, type Result, shellWord } from '../../foundation/base/index.ts';
import { encodingAdvice, parseRow, type Row, toUtf8 } from '../../management/backup/lines/index.ts';
import { Exit } from '../core/exit.ts';
import { lineBytesMax } from '../core/limits.ts';
import type { FileSource } from './fileSource.ts';
import { type Entry, refusal, textOf } from './jsonFile.ts';

/** How the rows of a CSV file become keys. */
export interface CsvOptions {
  /** The name of the column with the keys. */
  readonly key: string;
  readonly prefix?: string | undefined;
  /** Default: the one that the first line has most often. */
  readonly separator?: string | undefined;
}

const separators = [',', ';', '\t', '|'];
/** Excel reads the separator from such a first line. */
const separatorLine = /^"?sep=(.)"?(?=[\r\n])/i;

/** The rows of a CSV file (RFC 4180). Its first line names the columns, and each other line becomes a hash. */
export async function* csvEntriesOf(source: FileSource, options: CsvOptions): AsyncGenerator<Entry> {
  let columns: readonly string[] | undefined;
  for await (const { fields, line } of recordsIn(source, options.separator)) {
    if (!fields.every((field) => isUtf8(field))) {
      const advice = `${encodingAdvice}. Convert it: ${source.through(toUtf8, 'import')} ${flagsOf(options)}`;
      throw refusal(source, `is not UTF-8 in line ${line}`, advice);
    }
    const texts = fields.map(String);
    // Spreadsheets write rows that are empty as separators alone.
    if (texts.every((text) => text.trim() === '')) continue;
    if (columns === undefined) columns = columnsOf(source, texts, options.key);
    else yield { place: `line ${line}`, row: rowOf(columns, texts, options) };
  }
}

function flagsOf({ key, prefix, separator }: CsvOptions): string {
  return Object.entries({ key, prefix, separator })
    .flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${shellWord(value)}`]))
    .join(' ');
}

/** The names in the first line, if the file looks like CSV and not like JSON. */
export async function csvColumnsOf(source: FileSource): Promise<readonly string[] | undefined> {
  const head = await headOf(source);
  const separator = /^[^\w"]*[[{]/.test(head) ? undefined : separatorIn(head);
  const [line = ''] = head
    .replace(separatorLine, '')
    .trim()
    .split(/[\r\n]/);
  return separator === undefined ? undefined : line.split(separator).map((name) => name.replaceAll('"', '').trim());
}

function columnsOf(source: FileSource, texts: readonly string[], key: string): readonly string[] {
  const names = texts.map((text) => text.trim());
  const twice = names.find((name, i) => name !== '' && names.indexOf(name) !== i);
  if (twice !== undefined)
    throw refusal(source, `has two columns named ${JSON.stringify(twice)}`, 'Rename one of them.');
  if (keyColumnIn(names, key) >= 0) return names;

  const known = names.map((name) => JSON.stringify(name)).join(', ');
  throw new Exit(
    2,
    `${source.name} has no column ${JSON.stringify(key)}. Nothing was imported. Its first line names ${known}.`,
  );
}

/** The index of the column with the keys. Capital letters do not matter, unless they tell two columns apart. */
function keyColumnIn(columns: readonly string[], key: string): number {
  return columns.includes(key)
    ? columns.indexOf(key)
    : columns.findIndex((name) => name.toLowerCase() === key.toLowerCase());
}

function rowOf(
  columns: readonly string[],
  texts: readonly string[],
  { key, prefix = '' }: CsvOptions,
): Result<Row, string> {
  // A separator at the end of each line makes a column without a name and without values.
  const count = columns.findLastIndex((name) => name !== '') + 1;
  const counts = `it has ${texts.length} ${texts.length === 1 ? 'field' : 'fields'}, and the first line names ${count}`;
  if (texts.length < count) return failure(counts);
  if (texts.slice(count).some((text) => text !== ''))
    return failure(`${counts}: put a field that contains the separator in quotes`);

  // pandas and R write the numbers of the rows into a first column without a name.
  const unnamed = texts.findIndex((text, i) => text !== '' && columns[i] === '');
  if (unnamed >= 0) return failure(`column ${unnamed + 1} has a value but no name: name it in the first line`);

  const id = texts[keyColumnIn(columns, key)]!;
  if (id.trim() === '') return failure(`its ${key} is empty`);
  return parseRow({ key: prefix + id, hash: columns.flatMap((name, i) => (name === '' ? [] : [[name, texts[i]]])) });
}

async function* recordsIn(
  source: FileSource,
  given: string | undefined,
): AsyncGenerator<{ fields: Buffer[]; line: number }> {
  const head = await headOf(source);
  const parser = parse({
    delimiter: Buffer.from((given === '\\t' || given === 'tab' ? '\t' : given) ?? separatorIn(head) ?? ','),
    record_delimiter: ['\r\n', '\n', '\r'],
    // One character for each byte: UTF-8 would replace invalid ones.
    encoding: 'latin1',
    relax_column_count: true,
    // A quote inside a field without quotes is text, as in 5" disk.
    relax_quotes: true,
    raw: true,
    max_record_size: lineBytesMax,
  });

  // An error of either stream ends the loop below.
  pipeline(Readable.from(textOf(source)), parser, () => undefined);
  let line = 1;
  try {
    for await (const { record, raw } of parser as AsyncIterable<{ record: string[]; raw: string }>) {
      if (record.some((field) => hasSwallowedLines(field, raw)))
        throw refusal(
          source,
          `has a quote in line ${line} that is not closed`,
          'Close it, and double quotes in a field.',
        );
      const fields = record.map((field) => Buffer.from(field, 'latin1'));
      if (line > 1 || !separatorLine.test(head)) yield { fields, line };
      line += 1 + record.reduce((sum, field) => sum + (field.match(/\r\n|\r|\n/g)?.length ?? 0), 0);
    }
  } catch (error) {
    throw error instanceof CsvError ? refusal(source, `is not valid CSV (${error.message})`) : error;
  }
}

/** Whether a stray opening quote has made one field of several rows. The parser leaves that quote in the field. */
function hasSwallowedLines(field: string, raw: string): boolean {
  return field.startsWith('"') && /[\r\n]/.test(field) && !raw.includes(`"${field.replaceAll('"', '""')}"`);
}

async function headOf(source: FileSource): Promise<string> {
  let head = '';
  for await (const chunk of textOf(source)) {
    head += chunk.toString();
    if (/\S[\r\n]/.test(head) || head.length > 65_536) break;
  }
  return head;
}

/** The separator that the first line has most often outside of quotes; undefined if it has none. */
function separatorIn(head: string): string | undefined {
  const [line = ''] = head
    .replaceAll(/"[^"]*"/g, 'x')
    .replace(/^[\r\n ]+/, '')
    .split(/[\r\n]/);
  const [best] = separators
    .filter((one) => line.includes(one))
    .sort((a, b) => line.split(b).length - line.split(a).length);
  return separatorLine.exec(head)?.[1] ?? best;
}
