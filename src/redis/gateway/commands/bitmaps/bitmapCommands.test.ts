import { expect, test } from 'vitest';
import { TestGateway } from '../../../../../test/fixtures/rigs/testGateway.ts';
import { talkTo } from '../../../../../test/fixtures/store/redisTalk.ts';
import { Random } from '../../../../foundation/base/index.ts';

test('random bits and ranges agree with a text of zeros and ones', () => {
  const say = talkTo(new TestGateway().upgrade());
  const random = new Random(1);
  const bits = Array<number>(64).fill(0);
  say('SETBIT k 63 0');
  for (let i = 0; i < 100; i++) {
    const at = random.below(64);
    const bit = random.below(2);
    const from = random.below(40);
    const width = 1 + random.below(24);
    expect(say(`SETBIT k ${at} ${bit}`, `GETBIT k ${at}`)).toBe(`:${bits[at]} :${bit}`);
    bits[at] = bit;
    const part = bits.slice(from, from + width);
    const range = `${from} ${from + width - 1} BIT`;
    expect(say(`BITCOUNT k ${range}`)).toBe(`:${part.filter(Boolean).length}`);
    expect(say(`BITPOS k ${bit} ${range}`)).toBe(`:${part.includes(bit) ? from + part.indexOf(bit) : -1}`);
    expect(say(`BITFIELD_RO k GET u${width} ${from}`)).toBe(`*1 :${Number.parseInt(part.join(''), 2)}`);
  }
});

test('BITCOUNT checks no unit after a backward range, as Redis', () => {
  const say = talkTo(new TestGateway().upgrade());
  expect(say('SET k a', 'BITCOUNT k -5 -25 odd', 'BITCOUNT k -5 -25')).toBe('+OK :0 :0');
  expect(say('BITCOUNT k -25 -5 odd')).toContain('syntax error');
});

test('fields wrap, saturate or fail', () => {
  const say = talkTo(new TestGateway().upgrade());
  expect(say('BITFIELD k SET i8 #1 127 INCRBY i8 8 1 OVERFLOW SAT INCRBY i8 8 -9 OVERFLOW FAIL SET u2 30 4')).toBe(
    '*4 :0 :-128 :-128 $-1',
  );
  expect(say('STRLEN k', 'BITOP NOT n k', 'BITOP XOR x k n', 'BITCOUNT x')).toBe(':4 :4 :4 :32');
});

test('a write beyond the longest value changes nothing, and the others keep the expiry', () => {
  const say = talkTo(new TestGateway().upgrade());
  say('SET k a EX 100');
  for (const line of ['SETBIT k 4294967295 1', 'BITFIELD k SET u8 0 98 SET i64 4294967295 1'])
    expect(say(line)).toMatch(/^-ERR string exceeds maximum allowed size/);
  expect(say('GETBIT k 4294967295', 'SETBIT k 6 1', 'GET k', 'TTL k')).toBe(':0 :0 $1 c :100');
});
