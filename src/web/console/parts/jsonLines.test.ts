import { expect, test } from 'vitest';
import { jsonLinesOf } from './jsonLines.ts';

test('lines and characters may be split between chunks, and a cut line is dropped', async () => {
  const bytes = [...Buffer.from('{"text":"Zürich\\n"}\n[1]\n{"cut')];
  const body = ReadableStream.from(bytes.map((byte) => Uint8Array.of(byte)));

  const values: unknown[] = [];
  for await (const value of jsonLinesOf(new Response(body))) values.push(value);

  expect(values).toEqual([{ text: 'Zürich\n' }, [1]]);
});
