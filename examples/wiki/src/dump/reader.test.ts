import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { escapeHtml } from '../web/html.ts';
import type { ImportedRevision } from '../wiki.ts';
import { DumpError } from './dumpError.ts';
import { readDump } from './reader.ts';

const runs = { seed: 41, numRuns: 200 };
const anyText = fc.string({ unit: fc.constantFrom('a', ' ', '\n', '<', '&', '"', ']]>', 'ž', 'ש', '😀', '</text>') });
const anyPages = fc.array(fc.record({ title: anyText, texts: fc.array(anyText, { maxLength: 4 }) }), { maxLength: 4 });
const stamp = '<id>7</id><timestamp>2020-01-02T03:04:05Z</timestamp>';

const bzip2 = (input: Buffer | string): Buffer => execFileSync('bzip2', { input });
const dumpOf = (body: string) => `<mediawiki version="0.11">${body}</mediawiki>`;
const pageOf = (revision: string) => dumpOf(`<page><title>A</title><revision>${stamp}${revision}</revision></page>`);

function bytesOf(pages: readonly { title: string; texts: string[] }[]): Buffer {
  const revision = (text: string) => `<revision>${stamp}<text>${escapeHtml(text)}</text></revision>`;
  const xml = pages.map(
    ({ title, texts }) => `<page><title>${escapeHtml(title)}</title>${texts.map(revision).join('')}</page>`,
  );
  return Buffer.from(dumpOf(xml.join('\n')));
}

async function read(input: Buffer | string, chunkBytes = 65_536) {
  const bytes = Buffer.from(input);
  const chunks = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes));
  const revisions: ImportedRevision[] = [];
  let error = '';
  try {
    for await (const revision of readDump(Readable.from(chunks))) revisions.push(revision);
  } catch (thrown) {
    assert.ok(thrown instanceof DumpError);
    error = thrown.message;
  }
  return { revisions, pairs: revisions.map(({ title, text }) => [title, text]), error };
}

test('all revisions are read in order, however the input is packed and split', async () => {
  const property = fc.property(anyPages, fc.boolean(), fc.integer({ min: 1, max: 99 }), async (pages, isGzip, size) => {
    const { pairs, error } = await read(isGzip ? gzipSync(bytesOf(pages)) : bytesOf(pages), size);
    assert.deepEqual([pairs, error], [pages.flatMap(({ title, texts }) => texts.map((text) => [title, text])), '']);
  });
  await fc.assert(property, runs);
});

test('a truncated dump yields exactly its complete revisions, and then an error', async () => {
  const property = fc.property(anyPages, fc.nat(), async (pages, position) => {
    const whole = bytesOf(pages);
    const part = whole.subarray(0, position % whole.length);
    const expected = (await read(whole)).pairs.slice(0, part.toString().split('</revision>').length - 1);
    // Level 0 stores the bytes as they are, after headers of 15 bytes.
    for (const input of [part, gzipSync(whole, { level: 0 }).subarray(0, 15 + part.length)]) {
      const { pairs, error } = await read(input, 50);
      assert.deepEqual(pairs, expected);
      assert.match(error, /^The dump is truncated: it ends in line \d+/);
    }
  });
  await fc.assert(property, runs);
});

test('UTF-8 and both orders of UTF-16 are read, with or without a byte-order mark, in each packing', async () => {
  const xml = pageOf('<text>хляб 😀</text>');
  const encoded = [xml, `\ufeff${xml}`].flatMap((text) => [
    Buffer.from(text),
    Buffer.from(text, 'utf16le'),
    Buffer.from(text, 'utf16le').swap16(),
  ]);

  for (const input of encoded.flatMap((bytes) => [bytes, gzipSync(bytes), bzip2(bytes)])) {
    for (const chunkBytes of [1, 3, 1_000]) {
      const { pairs, error } = await read(input, chunkBytes);
      assert.deepEqual([pairs, error], [[['A', 'хляб 😀']], '']);
    }
  }
});

test('a multistream bzip2 dump is read to its end, or up to its damage', async () => {
  const xml = bytesOf([{ title: 'A', texts: ['first', 'second'] }]);
  const border = xml.indexOf('second');
  const first = bzip2(xml.subarray(0, border));
  const whole = Buffer.concat([first, bzip2(''), bzip2(xml.subarray(border))]);
  assert.deepEqual(await read(whole, 7), await read(xml));

  const damaged = Buffer.from(whole).fill(0x55, whole.length - 20, whole.length - 16);
  for (const input of [first, whole.subarray(0, -20), damaged]) {
    const { pairs, error } = await read(input);
    assert.deepEqual(pairs, [['A', 'first']]);
    assert.match(error, /truncated/);
  }
});

test('other slots and the id of the contributor do not replace those of the revision', async () => {
  const slot = '<content><role>extra</role><model>json</model><text>{}</text></content>';
  const { revisions } = await read(
    pageOf(`<contributor><username>U</username><id>9</id></contributor><text>a\r\nb</text>${slot}`),
  );
  const [{ author, text, format, editId }] = revisions as [ImportedRevision];
  assert.deepEqual([author, text, format, editId], ['U', 'a\nb', 'wikitext', ' 7 1577934245000']);
});

test('hidden fields are marked', async () => {
  const { revisions } = await read(pageOf('<contributor deleted="deleted"/><text bytes="5" deleted="deleted"/>'));
  assert.deepEqual(
    revisions.map(({ author, comment }) => [author, comment]),
    [['(hidden)', '(text hidden)']],
  );
});

test('other input gets an error that says what it is', async () => {
  const inputs: [string | Buffer, RegExp][] = [
    ['BZh91AY', /bzip2/],
    ['7z', /packed with 7z/],
    [bzip2('<html></html>'), /not a MediaWiki export/],
    ['<html></html>', /not a MediaWiki export/],
    [pageOf('<text bytes="5" id="1"/>'), /stub dump/],
    [`<!DOCTYPE m [<!ENTITY e "x">]>${pageOf('<text>&e;</text>')}`, /damaged in line 1, in the page "A"/],
    [dumpOf('<page><title>A</title><page></page>'), /in the page "A": the next page begins/],
    [dumpOf('<a>'.repeat(99)), /nested too deeply/],
    [Buffer.from(pageOf('<text>é</text>'), 'latin1'), /damaged .* utf-8/],
  ];
  for (const [input, message] of inputs) assert.match((await read(input)).error, message);
});
