import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { jsonLineOf } from '../../management/backup/lines/index.ts';
import { FileSource } from './fileSource.ts';
import { entriesOf } from './jsonFile.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-json-'));
afterAll(() => rmSync(folder, { recursive: true }));

/**
 * Parses a file with these bytes as an import does. Returns rows in the export format, or the positions of invalid
 * ones.
 */
async function readFrom(bytes: string | Buffer): Promise<string[]> {
  const path = join(folder, 'rows.json');
  writeFileSync(path, bytes);
  const source = await FileSource.open(path);
  const read: string[] = [];
  try {
    for await (const { place, row } of entriesOf(source)) read.push(row.ok ? jsonLineOf(row.value) : place);
  } finally {
    await source.close();
  }
  return read;
}

const rows = [
  { key: 'grün', value: '東京 😀' },
  { key: 'colours', set: ['red'], expiresAtMs: 1_900_000_000_000 },
];
const lines = rows.map((row) => JSON.stringify(row));
const text = lines.join('\n');
const bigEndian = (given: string): Buffer => Buffer.from(given, 'utf16le').swap16();

test.each<[string, string | Buffer]>([
  ['one row per line', text],
  ['Windows line ends and empty lines', `\r\n${lines.join('\r\n\r\n')}\r\n`],
  ['a list on one line', JSON.stringify(rows)],
  ['a list over several lines', JSON.stringify(rows, undefined, 2)],
  ['a byte-order mark', `\ufeff${text}`],
  ['UTF-16 little-endian', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16 little-endian without a byte-order mark', Buffer.from(text, 'utf16le')],
  ['UTF-16 big-endian', bigEndian(`\ufeff${JSON.stringify(rows)}`)],
  ['UTF-16 big-endian without a byte-order mark', bigEndian(text)],
])('the same rows are read from %s', async (_, bytes) => {
  expect(await readFrom(bytes)).toEqual(lines);
});

test('an object without the fields of a row is read as keys and values', async () => {
  const expected = ['{"key":"fruit","value":"apple"}', '{"key":"n","value":"3"}'];
  expect(await readFrom('{"fruit":"apple",\n "n":3}')).toEqual(expected);
  expect(await readFrom('{"fruit":"apple","n":3}\n')).toEqual(expected);
  expect(await readFrom('{"key":"fruit",\n"value":"apple"}')).toEqual(expected.slice(0, 1));
});

test('invalid rows are reported with their place', async () => {
  expect(await readFrom(`${text}\nno row\n`)).toEqual([...lines, 'line 3']);
  expect(await readFrom('[{"key":"a"},{"key":"b","value":""}]')).toEqual(['entry 1', '{"key":"b","value":""}']);
});

test('a file that is not valid JSON is rejected with a command that converts it', async () => {
  await expect(readFrom('{\n"key":"a","value":"b"\n}\n{\n"key":"c","value":"d"\n}')).rejects.toThrow(
    /not valid JSON .* write one a line: jq -c \. < .*rows\.json \| selfman import -$/,
  );
  await expect(readFrom(Buffer.from('[{"key":"café","value":"b"}]', 'latin1'))).rejects.toThrow(
    /is not UTF-8.* iconv -f ENCODING -t UTF-8 < .*rows\.json \| selfman import -$/,
  );
  await expect(readFrom(Buffer.from('\ufeff{"key":"\ud800"}', 'utf16le'))).rejects.toThrow('is not valid UTF-16');
});
