import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { bodiesIn, frameOf } from './frames.ts';

async function read(bytes: Buffer, partBytes: number): Promise<Buffer[]> {
  async function* parts() {
    for (let at = 0; at < bytes.length; at += partBytes) yield bytes.subarray(at, at + partBytes);
  }

  const found = [];
  for await (const body of bodiesIn(parts())) found.push(body);
  return found;
}

test('frames are read however they arrive, and only up to a changed or missing byte', async () => {
  const bodies = fc.array(fc.uint8Array({ minLength: 1 }).map(Buffer.from), { minLength: 1 });

  const property = fc.property(bodies, fc.integer({ min: 1, max: 50 }), fc.nat(), async (written, partBytes, place) => {
    const frames = written.map(frameOf);
    const bytes = Buffer.concat(frames);
    expect(await read(bytes, partBytes)).toEqual(written);

    const at = place % bytes.length;
    const whole = written.filter((_, i) => Buffer.concat(frames.slice(0, i + 1)).length <= at);
    expect(await read(bytes.subarray(0, at), partBytes)).toEqual(whole);

    bytes[at] ^= 1;
    expect(await read(bytes, partBytes)).toEqual(whole);
  });
  await fc.assert(property, { seed: 1 });
});
