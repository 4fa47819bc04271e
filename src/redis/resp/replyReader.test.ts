import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeCommands } from './commandEncoding.ts';
import { foreignReply, ReplyReader } from './replyReader.ts';

const { reply } = fc.letrec((tie) => ({
  reply: fc.oneof(
    { maxDepth: 3 },
    fc.record({ kind: fc.constantFrom('text', 'error', 'integer'), text: fc.string() }),
    fc.uint8Array({ max: 13 }).map((bytes) => ({ kind: 'bulk', bytes })),
    fc.constant({ kind: 'nil' }),
    fc.array(tie('reply'), { maxLength: 4 }).map((items) => ({ kind: 'list', items })),
  ),
}));

function encoded({ kind, text, bytes, items }) {
  if (kind === 'nil') return '$-1\r\n';
  if (kind === 'bulk') return `$${bytes.length}\r\n${Buffer.from(bytes)}\r\n`;
  if (kind === 'list') return `*${items.length}\r\n${items.map(encoded).join('')}`;
  return `${{ text: '+', error: '-', integer: ':' }[kind]}${text}\r\n`;
}

function repliesIn(bytes, chunkBytes) {
  const reader = new ReplyReader();
  const replies = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    reader.add(bytes.subarray(at, at + chunkBytes));
    for (let one = reader.take(); one !== undefined; one = reader.take()) replies.push(one);
  }
  return replies;
}

test('replies are read as they were written, wherever the stream is split', async () => {
  const property = fc.property(fc.array(reply), fc.integer({ min: 1, max: 40 }), (replies, chunkBytes) => {
    expect(repliesIn(Buffer.from(replies.map(encoded).join('')), chunkBytes)).toEqual(replies);
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('a long list is read in small chunks, for which starting again at each would take hours', () => {
  const words = Array.from({ length: 200_000 }, (_, i) => `member ${i}`);
  const [list] = repliesIn(encodeCommands([words]), 32);
  expect(list.items).toHaveLength(words.length);
});

test.each(['HTTP/1.1 400 Bad Request\r\n', '$many\r\n', '*1.5\r\n', '\n'])(
  '%j is named as another protocol',
  (line) => {
    expect(repliesIn(Buffer.from(line), 3)).toEqual([{ kind: 'error', text: expect.stringContaining(foreignReply) }]);
  },
);
