import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { type CsvOptions, csvEntriesOf } from './csvFile.ts';
import { FileSource } from './fileSource.ts';

const folder = mkdtempSync(join(tmpdir(), 'selfman-csv-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Each row as its key and its fields, or as its place and its error. */
async function rowsIn(content: string | Buffer, options: CsvOptions = { key: 'id' }): Promise<unknown[]> {
  writeFileSync(join(folder, 'rows.csv'), content);
  const source = await FileSource.open(join(folder, 'rows.csv'));
  const rows: unknown[] = [];
  try {
    for await (const { place, row } of csvEntriesOf(source, options)) {
      if (!row.ok) rows.push(`${place}: ${row.error}`);
      else if ('of' in row.value)
        rows.push([
          String(row.value.key),
          Object.fromEntries(row.value.elements.map(({ name, value }) => [name, String(value)])),
        ]);
    }
    return rows;
  } finally {
    await source.close();
  }
}

const plain = 'id,name\n007,Müller\n';

test.each<[string, string | Buffer]>([
  ['commas', plain],
  ['semicolons and the line ends of Windows', 'id;name\r\n007;Müller\r\n'],
  ['tabs, without a last line end', 'id\tname\n007\tMüller'],
  ['the line ends of old Macs', 'id,name\r007,Müller\r'],
  ['a byte-order mark before a quote', '\ufeff"id","name"\n"007","Müller"\n'],
  ['UTF-16', Buffer.from(`\ufeff${plain}`, 'utf16le')],
  ['the first line of Excel', 'sep=;\nid;name\n007;Müller\n'],
  ['empty rows and a separator at the end', '\nid; name;\n007;Müller;\n;;\n\n'],
])('a file with %s', async (_, content) => {
  expect(await rowsIn(content)).toEqual([['007', { id: '007', name: 'Müller' }]]);
});

test('the column of the keys is found in capital letters too', async () => {
  expect(await rowsIn('ID\n7\n')).toEqual([['7', { ID: '7' }]]);
});

test('invalid rows are named by their lines, also after a field of several lines', async () => {
  expect(await rowsIn('id,name\n1,"a\r\nb"\n2,a,b\n,c\n3\n', { key: 'id', prefix: 'user:' })).toEqual([
    ['user:1', { id: '1', name: 'a\r\nb' }],
    expect.stringMatching(/^line 4: it has 3 fields, and the first line names 2/),
    'line 5: its id is empty',
    'line 6: it has 1 field, and the first line names 2',
  ]);
});

test.each<[string, string | Buffer, RegExp]>([
  ['without the column', 'number,name\n1,a\n', /has no column "id".* names "number", "name"/],
  ['with a column twice', 'id,a,a\n1,2,3\n', /two columns named "a"/],
  ['with an open quote', 'id,a\n1,"2\n', /is not valid CSV/],
  ['whose open quote ends at a later row', 'id,a\n1,"b\n2,c\n3,"d"\n', /a quote in line 2 that is not closed/],
  ['in an old code page', Buffer.from(plain, 'latin1'), /is not UTF-8 in line 2.* iconv -f ENCODING .* --key id$/],
])('a file %s is refused', async (_, content, words) => {
  await expect(rowsIn(content)).rejects.toThrow(words);
});

test('any text in quotes arrives unchanged, with each separator', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a ,;\t|"\r\n\\ä語') });
  const arrives = async (values: string[], separator: string): Promise<void> => {
    const lines = values.map((value, i) => `${i}${separator}"${value.replaceAll('"', '""')}"`);
    const expected = values.map((value, i) => [String(i), { id: String(i), value }]);
    expect(await rowsIn([`id${separator}value`, ...lines].join('\r\n'))).toEqual(expected);
  };
  await fc.assert(fc.property(fc.array(text), fc.constantFrom(...',;\t|'), arrives), { seed: 1, numRuns: 100 });
});

test('quotes that do not enclose a field of one line are text', async () => {
  expect(await rowsIn('id,a,b\n1,5" disk,"Al" Smith\n')).toEqual([['1', { id: '1', a: '5" disk', b: '"Al" Smith' }]]);
});

test('the column without a name that pandas writes is named as the cause', async () => {
  expect(await rowsIn(',id\n0,7\n')).toEqual(['line 2: column 1 has a value but no name: name it in the first line']);
});

test('the advice for an old code page keeps all options', async () => {
  const refused = expect(
    rowsIn(Buffer.from('Nr. 1;name\n7;Müller\n', 'latin1'), { key: 'Nr. 1', prefix: 'user:', separator: ';' }),
  );
  await refused.rejects.toThrow(/import - --key 'Nr. 1' --prefix user: --separator ';'$/);
});
