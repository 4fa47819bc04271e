import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { talkTo } from '../../../../../test/fixtures/store/redisTalk.ts';
import { Random } from '../../../../foundation/base/index.ts';
import { emptyValue, encodeRegisters, hasValidHeader, isDense, mergeInto } from './encoding.ts';
import { registerCount } from './registers.ts';

test('random registers survive their encoding, and a sparse value of another length is corrupt', () => {
  const random = new Random(1);
  for (let i = 0; i < 100; i++) {
    const registers = new Uint8Array(registerCount);
    const decoded = new Uint8Array(registerCount);
    for (let runs = random.below(1_500), highest = random.pick([2, 32, 51]); runs > 0; runs--) {
      const at = random.below(registerCount);
      registers.fill(1 + random.below(highest), at, at + random.below(7));
    }
    const value = encodeRegisters(registers, emptyValue, false);
    expect(hasValidHeader(value) && mergeInto(decoded, value)).toBe(true);
    expect(Buffer.compare(decoded, registers)).toBe(0);
    if (isDense(value)) continue;
    for (const other of [value.subarray(0, -1), Uint8Array.of(...value, random.below(256))])
      expect(mergeInto(decoded, other)).toBe(false);
  }
});

test('counts and unions, which keep the expiry and refuse other strings', () => {
  const say = talkTo(new TestGateway().upgrade());
  expect(say('PFADD a 1 2 3', 'PFADD a 3', 'PFADD b 3 4', 'EXPIRE b 9', 'PFCOUNT a b')).toBe(':1 :0 :1 :1 :4');
  expect(say('PFMERGE b a', 'PFDEBUG TODENSE b', 'PFADD b 5', 'PFCOUNT b', 'TTL b')).toBe('+OK :1 :1 :5 :9');
  expect(say('APPEND a x', 'PFCOUNT a')).toMatch(/-INVALIDOBJ/);
  expect(say('SET a x', 'PFMERGE b a')).toMatch(/-WRONGTYPE Key is not a valid HyperLogLog/);
  expect(say('PFSELFTEST')).toBe('+OK');
});
