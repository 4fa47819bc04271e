import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { udpFlowBytesMax } from '../limits.ts';
import { DatagramStream } from './datagramStream.ts';

test('datagrams keep their bounds, wherever their stream is cut', async () => {
  const datagram = fc.uint8Array({ maxLength: 600, size: 'max' }).map((bytes) => Buffer.from(bytes));

  const property = fc.property(fc.array(datagram, { minLength: 1 }), fc.integer({ min: 1, max: 900 }), (all, step) => {
    const arrived = [];
    const stream = new DatagramStream((one) => arrived.push(one));
    for (const one of all) stream.receive(one);

    const bytes = stream.read(stream.readableLength);
    for (let at = 0; at < bytes.length; at += step) stream.write(bytes.subarray(at, at + step));
    expect(arrived).toEqual(all);
  });
  await fc.assert(property, { seed: 1 });
});

test('a slow reader loses datagrams, and takes no more memory', () => {
  const stream = new DatagramStream(() => undefined);
  for (let i = 0; i < 1_000; i++) stream.receive(Buffer.alloc(1_000));

  expect(stream.readableLength).toBeLessThan(udpFlowBytesMax + 2_000);
});
