import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { bytesOfText } from '../../../foundation/base/index.ts';
import { RequestParser } from './requestParser.ts';

const valueBytes = 1024 * 1024;

function put(): Uint8Array {
  return bytesOfText(`*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${valueBytes}\r\n${'v'.repeat(valueBytes)}\r\n`);
}

test('an idle connection keeps no bytes of its last request, even if it came in pieces', async () => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const bytesNow = (): number => {
    collect();
    return process.memoryUsage().arrayBuffers;
  };
  const before = bytesNow();
  const parsers = Array.from({ length: 20 }, () => new RequestParser());
  for (const parser of parsers) {
    const bytes = put();
    parser.add(bytes.subarray(0, 99));
    expect(parser.next()).toBeUndefined();
    parser.release();
    parser.add(bytes.subarray(99));
    expect(parser.next()).toMatchObject({ count: 3, longest: valueBytes });
    parser.release();
  }
  // Buffers are freed in another thread, a moment later. The last one may still be referenced from the stack.
  await expect.poll(() => bytesNow() - before).toBeLessThan(5 * valueBytes);
  expect(parsers.map(({ waitingBytes }) => waitingBytes)).toEqual(parsers.map(() => 0));
});
