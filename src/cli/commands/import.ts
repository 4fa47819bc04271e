import { shellWord } from '../../foundation/base/index.ts';
import type { Row } from '../../management/backup/lines/index.ts';
import { Exit } from '../core/exit.ts';
import { errorsCountedMax, errorsShownMax } from '../core/limits.ts';
import { bulkWrite, type FillingFlags, filledWords } from '../transfer/bulkWrite.ts';
import { csvColumnsOf, csvEntriesOf } from '../transfer/csvFile.ts';
import { FileSource } from '../transfer/fileSource.ts';
import { refuseForeign } from '../transfer/foreignFile.ts';
import { type Entry, entriesOf } from '../transfer/jsonFile.ts';
import { RedisSource } from '../transfer/redisSource.ts';
import { RowOrder } from '../transfer/rowOrder.ts';

interface ImportFlags extends FillingFlags {
  /** The column with the keys of a CSV file. Without it the file is JSON. */
  readonly key?: string;
  readonly prefix?: string;
  readonly separator?: string;
}

const words = {
  verb: 'Imported',
  again:
    'If an earlier import of this file was interrupted, run it again with --into-filled. It starts from the beginning.',
};

/** Writes the rows of a JSON or CSV file into the store, after all of them were checked. Or copies a Redis server. */
export async function importLines(path: string, flags: ImportFlags): Promise<void> {
  const { key, prefix, separator } = flags;
  const isServer = /^(redis|valkey)s?:\/\//i.test(path);
  if (isServer && (key ?? prefix ?? separator) !== undefined)
    throw new Exit(2, 'The options --key, --prefix and --separator are for CSV files. Keys of Redis keep their names.');

  if (key === undefined && (prefix ?? separator) !== undefined)
    throw new Exit(
      2,
      'The options --prefix and --separator are for CSV files. Name the column with the keys in --key.',
    );

  if (separator === '') throw new Exit(2, 'The option --separator is empty. Use a character, or tab.');
  if (isServer) return importRedis(path, flags);

  const source = await FileSource.open(path);
  try {
    await refuseForeign(source, 'import');
    if (key === undefined) await refuseCsv(source);

    const entries = (): AsyncGenerator<Entry> =>
      key === undefined ? entriesOf(source) : csvEntriesOf(source, { key, prefix, separator });
    const rows = await verify(source, entries(), key !== undefined);
    console.error(`${source.name} is valid: ${rows} ${rows === 1 ? 'row' : 'rows'}.`);
    console.error(`Imported ${filledWords(await bulkWrite(marked(rowsOf(source, entries())), flags, words))}`);
  } finally {
    await source.close();
  }
}

/** Exits with code 1 if anything has not arrived as it is. Each such key is named. */
async function importRedis(address: string, flags: ImportFlags): Promise<void> {
  // The address may have a password, and every user can list the arguments of processes.
  process.title = 'selfman import';
  let losses = 0;
  const source = await RedisSource.open(address, (sentence) => {
    losses++;
    console.error(sentence);
  });

  try {
    const again = words.again.replace('this file', 'this server');
    const { summary, expectedKeys } = source;
    if (summary !== undefined) console.error(summary);
    const result = await bulkWrite(marked(source.rows()), flags, { ...words, again, expectedKeys });
    console.error(`Imported ${filledWords(result)}`);
  } finally {
    source.close();
  }

  if (losses > 0) throw new Exit(1, 'Everything has arrived, except for what the lines above name.');
}

async function refuseCsv(source: FileSource): Promise<void> {
  const columns = await csvColumnsOf(source);
  if (columns === undefined) return;
  const advice = `Name the column with the keys, and each row becomes a hash: ${source.to('import')} --key ${shellWord(columns[0]!)}`;
  throw new Exit(1, `${source.name} is CSV. Nothing was written. ${advice}`);
}

/** Reads all rows and returns their number. Throws an `Exit` that lists the invalid ones. */
async function verify(source: FileSource, entries: AsyncIterable<Entry>, hasUniqueKeys: boolean): Promise<number> {
  const errors: string[] = [];
  const order = new RowOrder();
  const problemOf = (row: Row): string | undefined =>
    hasUniqueKeys && order.has(row)
      ? `an earlier row has the key ${JSON.stringify(row.key.toString())} too`
      : order.problemOf(row);
  let invalid = 0;
  let count = 0;

  for await (const { place, row } of entries) {
    count++;
    const problem = row.ok ? problemOf(row.value) : row.error;
    if (problem !== undefined && invalid++ < errorsShownMax) errors.push(`${place}: ${problem}`);
    if (invalid === errorsCountedMax) break;
  }

  if (count === 0) throw new Exit(1, `${source.name} is empty. Nothing was imported.`);
  if (invalid === 0) return count;

  const more = invalid > errors.length ? [`and ${invalid - errors.length} more.`] : [];
  const what =
    invalid === 1
      ? '1 invalid row. Nothing was imported. Fix it'
      : `${invalid === errorsCountedMax ? 'at least ' : ''}${invalid} invalid rows. Nothing was imported. Fix them`;
  const head = `${source.name} has ${what} and try again.`;
  throw new Exit(1, [head, ...errors, ...more].join('\n'));
}

async function* rowsOf(source: FileSource, entries: AsyncIterable<Entry>): AsyncGenerator<Row> {
  for await (const { place, row } of entries) {
    if (!row.ok) throw new Exit(1, `${source.name} changed during the import, at ${place}. Run the import again.`);
    yield row.value;
  }
}

/** Marks rows whose key came before, so that each key is counted once. */
async function* marked(rows: AsyncIterable<Row>): AsyncGenerator<Row> {
  const order = new RowOrder();
  for await (const row of rows) {
    yield order.has(row) ? { ...row, isRepeated: true } : row;
    order.problemOf(row);
  }
}
