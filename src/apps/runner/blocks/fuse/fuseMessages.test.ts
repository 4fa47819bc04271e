import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deviceBytes, sectorBytes } from '../limits.ts';
import { opcodes, parseRequest } from './fuseMessages.ts';

function messageOf(opcode, { offset, length }, mode = 0x03) {
  const message = Buffer.alloc(80 + length).fill(7, 80);
  message.writeUInt32LE(opcode, 4);
  message.writeBigUInt64LE(BigInt(offset), 48);
  message.writeUInt32LE(length, 56);
  message.writeUInt32LE(mode, 64);

  return message;
}

test('only whole sectors within the device are read, written or discarded', async () => {
  const halves = fc.nat(4).map((n) => (n * sectorBytes) / 2);

  const check = (start, distance, length) => {
    const range = { offset: start + distance, length };
    const messages = [opcodes.read, opcodes.write, opcodes.fallocate].map((opcode) => messageOf(opcode, range));
    const requests = messages.map(parseRequest);
    for (const message of messages) message.fill(0);

    const isValid = (distance | length) % sectorBytes === 0 && range.offset + length <= deviceBytes;
    for (const { error } of requests) expect(error).toBe(isValid ? undefined : 'EINVAL');
    if (!isValid) return;

    expect(requests).toMatchObject([{ range }, { change: range }, { change: range }]);
    expect(requests[1].change.bytes.equals(Buffer.alloc(length, 7))).toBe(true);
    expect(requests[2].change.bytes).toBeUndefined();
  };

  await fc.assert(fc.property(fc.constantFrom(0, 2 ** 32, deviceBytes - sectorBytes), halves, halves, check), {
    seed: 1,
  });
});

test('a reservation of space is no discard', () => {
  const message = messageOf(opcodes.fallocate, { offset: 0, length: sectorBytes }, 0x01);

  expect(parseRequest(message)).toMatchObject({ kind: 'refused', error: 'EOPNOTSUPP' });
});
