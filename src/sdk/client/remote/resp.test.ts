import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bytesOfText, concatBytes, keyIn, keyOfBytes } from '../../../foundation/base/index.ts';
import { type RespFrame, RespFrames } from './resp.ts';

const shown = (frame: RespFrame): string =>
  frame.kind === 'bulk' ? `$${keyIn(frame.bytes, frame.at, frame.end)}` : `${frame.kind} ${frame.text ?? ''}`;

function framesIn(stream: Uint8Array, sizes: readonly number[]): string[] {
  const frames = new RespFrames();
  const found: string[] = [];
  for (let at = 0, i = 0; at < stream.length; i++) {
    frames.add(stream.subarray(at, (at += sizes[i % sizes.length]!)));
    for (let frame = frames.take(); frame !== undefined; frame = frames.take()) {
      found.push(shown(frame));
      if (frame.kind === 'foreign') return found;
    }
  }
  return found;
}

const anySizes = fc.array(fc.integer({ min: 1, max: 90 }), { minLength: 1 });
const anyReply = fc.oneof(
  fc.uint8Array({ maxLength: 200, size: 'max' }).map((bytes) => ({
    bytes: concatBytes([bytesOfText(`$${bytes.length}\r\n`), bytes, bytesOfText('\r\n')]),
    shown: `$${keyOfBytes(bytes)}`,
  })),
  fc.string().map((text) => ({ bytes: bytesOfText(`-${text}\r\n`), shown: `error ${text}` })),
  fc.constant({ bytes: bytesOfText('+OK\r\n'), shown: 'status OK' }),
);

test('replies are the same however the stream is split', async () => {
  const property = fc.property(fc.array(anyReply), anySizes, (replies, sizes) => {
    expect(framesIn(concatBytes(replies.map(({ bytes }) => bytes)), sizes)).toEqual(replies.map((one) => one.shown));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('arbitrary text gives the same replies in pieces as at once', async () => {
  const anyText = fc.string({ unit: fc.constantFrom('$', '-', '+', '0', '2', '\r\n', '\n', 'x'), size: 'medium' });
  const property = fc.property(anyText, anySizes, (text, sizes) => {
    expect(framesIn(bytesOfText(text), sizes)).toEqual(framesIn(bytesOfText(text), [text.length]));
  });
  await fc.assert(property, { seed: 1, numRuns: 2_000 });
});

test.each(['HTTP/1.1 400 Bad Request\r\n', '$-1\r\n', '$99999999999\r\n', `-${'x'.repeat(5_000)}`])(
  'another protocol and replies above the limits are foreign: %.20s',
  (text) => expect(framesIn(bytesOfText(text), [7])).toEqual(['foreign ']),
);
