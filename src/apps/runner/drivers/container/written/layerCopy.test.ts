import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { beforeEndMark, endMark } from './layerCopy.ts';

test('a response counts only with its end mark, wherever its chunks are cut', async () => {
  const whole = Buffer.concat([Buffer.from('an archive'), endMark]);
  const read = (...chunks) => text(beforeEndMark(Readable.from(chunks)));

  for (let cut = 0; cut < whole.length; cut++) {
    expect(await read(whole.subarray(0, cut), whole.subarray(cut))).toBe('an archive');
    await expect(read(whole.subarray(0, cut))).rejects.toThrow('has broken off');
  }
});
