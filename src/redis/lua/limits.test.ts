import { expect, test } from 'vitest';
import { endless, greedy, recursive } from '../../../test/redis/lua/bombs.ts';
import { evaluate } from '../../../test/redis/lua/evaluate.ts';
import { sourceBytesMax } from './index.ts';

const aborted = 'ERR Script aborted, its writes were discarded: ';
const guarded = (source: string): string => `return select(2, pcall(function(...) ${source} end))`;

function evaluateWithBudget(source: string): unknown {
  let polls = 0;
  const charge = (): void => {
    if (++polls > 100) throw new Error('over budget');
  };
  return evaluate(source, { charge });
}

test.each(endless)('the budget ends %s', (source) => {
  expect(() => evaluateWithBudget(guarded(source))).toThrow('over budget');
});

test.each(greedy)('the memory limit ends %s', (source) => {
  expect(evaluate(guarded(source))).toContain(`${aborted}it exceeded the memory limit`);
});

test('the memory limit counts the reply', () => {
  expect(evaluate('local s = ("a"):rep(2^24) return {s, s, s, s}')).toContain('memory limit');
});

test.each(recursive)('the depth limit ends %s', (source) => {
  expect(evaluate(guarded(source))).toBe(`${aborted}stack overflow`);
});

test('appending to a string is charged by its final size', () => {
  expect(evaluate('local s = "" while #s < 1e6 do s = s .. "0123456789" end return s:len()')).toBe(1e6);
});

test('tail calls need no stack', () => {
  expect(
    evaluate('local function f(n, s) if n == 0 then return s end return f(n - 1, s + n) end return f(1e4, 0)'),
  ).toBe(50_005_000);
});

test('the budget ends a reply that grows without end', () => {
  expect(() => evaluateWithBudget('local t = {} t[1], t[2] = t, t return t')).toThrow('over budget');
});

test('a reply that contains itself ends in an error', () => {
  expect(JSON.stringify(evaluate('local t = {} t[1] = t return t'))).toMatch(/^\[+"ERR reached lua stack limit"\]+$/);
});

test.each([
  [' '.repeat(sourceBytesMax + 1), 'larger than the limit'],
  [`return ${'('.repeat(1e4)}`, 'too many syntax levels'],
  ['do '.repeat(1e4), 'too many syntax levels'],
  [`return 1${'+1'.repeat(1e4)}`, 'too complex'],
  [`return _G${'._G'.repeat(1e4)}`, 'too complex'],
  ['x = 1 '.repeat(20_000), 'more than 50000 tokens'],
  ['local a '.repeat(201), 'more than 200 local variables'],
  ['return select(2, loadstring((" "):rep(1e5)))', 'larger than the limit'],
])('compiling is bounded, %#', (source, message) => {
  expect(evaluate(source)).toContain(message);
});

test('long flat scripts compile', () => {
  expect(
    evaluate(
      `local a = 1 if a == 0 then ${'elseif a == 0 then '.repeat(3000)} else return #{${'1,'.repeat(10_000)}} end`,
    ),
  ).toBe(10_000);
});

test('the stack never overflows inside a command', () => {
  const locals = Array.from({ length: 190 }, (_, i) => `a${i}`);
  const source = `local function f() local ${locals} = redis.call('set') local x = f() return x, ${locals} end f()`;
  const descend = (levels: number): number => (levels === 0 ? 0 : 1 + descend(levels - 1));
  let unfinished = 0;
  const call = () => {
    unfinished++;
    descend(200);
    unfinished--;
    return { kind: 'nil' } as const;
  };
  expect([evaluate(source, { call }), unfinished]).toEqual([`${aborted}stack overflow`, 0]);
});
