import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { frameBytesMax } from '../../world/index.ts';
import { formatPreamble, parsePreamble, preambleStart } from './preamble.ts';

const token = fc.stringMatching(/^[0-9a-f]{1,32}$/);
const preamble = fc.oneof(
  fc.constantFrom({ kind: 'channel' }, { kind: 'key' }),
  token.map((nonce) => ({ kind: 'proof', nonce, targets: ['example.org:7401', '[2001:db8::1]:7401'] })),
  token.map((ticket) => ({ kind: 'ticket', ticket })),
  fc.record({ kind: fc.constant('stream'), channel: token, service: fc.constantFrom('runner', 'http', 'store') }),
);

test('a preamble is read as it was written', async () => {
  const property = fc.property(preamble, (one) => {
    expect(parsePreamble(formatPreamble(one))).toEqual(one);
  });
  await fc.assert(property, { seed: 1 });
});

test('no other line is a preamble', async () => {
  const word = fc.oneof(
    fc.constantFrom('channel', 'ticket', 'stream', 'runner', 'proof', 'key', ''),
    token,
    fc.string(),
  );
  const property = fc.property(fc.array(word, { maxLength: 4 }), (words) => {
    const line = preambleStart + words.join(' ');
    const parsed = parsePreamble(line);
    return parsed === undefined || formatPreamble(parsed) === line;
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});

test('no frame of the store begins like a preamble', () => {
  expect(Buffer.from(preambleStart).readUInt32LE()).toBeGreaterThan(frameBytesMax);
});
