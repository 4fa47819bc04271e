import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MessageScanner } from './messageScanner.ts';
import { message, parametersIn, startupMessage } from './wireMessages.ts';

const messages = fc.array(fc.tuple(fc.constantFrom('Q', 'D', 'Z'), fc.uint8Array({ maxLength: 40 })));

test('finds the same messages however the stream is cut', async () => {
  const property = fc.property(messages, fc.integer({ min: 1, max: 50 }), (all, size) => {
    const stream = Buffer.concat(all.map(([type, body]) => message(type, Buffer.from(body))));
    const scanner = new MessageScanner((type) => (type === 'D' ? 0 : 16));
    const found = [];
    for (let at = 0; at < stream.length; at += size)
      scanner.scan(stream.subarray(at, at + size), (type, body) => found.push([type, [...body]]));
    expect(found).toEqual(all.map(([type, body]) => [type, [...body.subarray(0, type === 'D' ? 0 : 16)]]));
    expect(scanner.isBetweenMessages).toBe(true);
  });
  await fc.assert(property, { seed: 1 });
});

test('rejects a length that is too small or negative', () => {
  for (const length of ['00000003', 'ffffffff'])
    expect(new MessageScanner(() => 0).scan(Buffer.from(`51${length}`, 'hex'), () => undefined)).toBe(false);
});

test('the server reads from a startup message exactly the parameters that the gate has checked', async () => {
  const words = fc.array(fc.constantFrom('user', 'a', '_selfman', '\xff', '\0', '\0', '\0'), { maxLength: 14 });
  const property = fc.property(words, (parts) => {
    const parameters = parametersIn(Buffer.from(`${parts.join('')}\0`, 'latin1'));
    if (parameters === undefined) return;
    expect(parametersIn(startupMessage(196_608, parameters).subarray(8))).toEqual(parameters);
    expect([...parameters.keys()]).not.toContain('');
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
  expect(parametersIn(Buffer.from('user\0a\0user\0b\0\0'))).toEqual(new Map([['user', 'b']]));
});
