import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FrameStream } from './frameStream.ts';

const bytesMax = 40;

test('frames arrive whole in any pieces, and one above the limit ends the stream', async () => {
  const check = async (texts, pieceBytes) => {
    const wire = Buffer.concat(texts.flatMap((text) => [Buffer.of(text.length, 0, 0, 0), Buffer.from(text)]));
    const stream = new PassThrough();
    const frames = new FrameStream();
    const events = [];
    frames.listen({ bytesMax, onFrame: (frame) => events.push(String(frame)), onClose: () => events.push(null) });
    frames.open(stream);

    for (let at = 0; at < wire.length; at += pieceBytes) stream.write(wire.subarray(at, at + pieceBytes));
    await nextTurn();

    const tooLong = texts.findIndex(({ length }) => length > bytesMax);
    expect(events).toEqual(tooLong < 0 ? texts : [...texts.slice(0, tooLong), null]);
  };

  const texts = fc.array(fc.string({ maxLength: bytesMax + 2, size: 'max' }));
  await fc.assert(fc.property(texts, fc.integer({ min: 1, max: 99 }), check), { seed: 1 });
});
