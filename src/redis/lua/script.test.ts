import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { recordedChecksums } from '../../../test/redis/lua/checksums.ts';
import { evaluate, replyOf } from '../../../test/redis/lua/evaluate.ts';
import { batchOf } from '../../../test/redis/lua/programs.ts';
import { orThrow, Random } from '../../foundation/base/index.ts';
import { compileScript, type Resp, sha1Hex } from './index.ts';

test('random programs print what lua5.1 printed', () => {
  const actual = recordedChecksums.map((_, seed) => sha1Hex(String(evaluate(batchOf(seed)))).slice(0, 12));
  expect(actual).toEqual(recordedChecksums);
});

test('a damaged source compiles or gives a compile error', () => {
  const random = new Random(1);
  const source = batchOf(0).slice(0, 3000);
  for (let turn = 0; turn < 300; turn++) {
    const at = random.below(source.length);
    const result = compileScript(
      source.slice(0, at) + String.fromCharCode(random.below(256)) + source.slice(at + random.below(9)),
    );
    if (!result.ok)
      expect(result.error).toMatch(/^ERR Error compiling script \(new function\): user_script:\d+: [^\r\n]+$/);
  }
});

test('SHA-1 is right around the borders of blocks', () => {
  for (let length = 0; length < 200; length++) {
    const text = '\xe9a\0'.repeat(70).slice(0, length);
    expect(sha1Hex(text)).toBe(createHash('sha1').update(text, 'latin1').digest('hex'));
  }
});

test('a first line with #!lua gives the flags', () => {
  expect(orThrow(compileScript('return 1')).flags).toBeUndefined();
  expect(orThrow(compileScript('#!lua flags=\n')).flags).toEqual(new Set());
  expect(orThrow(compileScript('#!lua flags=no-writes,allow-oom\n')).flags).toEqual(
    new Set(['no-writes', 'allow-oom']),
  );
  expect(evaluate('#!lua flags=what?\n')).toBe('ERR Unexpected flag in script shebang: what?');
});

describe('commands', () => {
  test('keys, arguments and numbers become words without loss', () => {
    const source = 'return redis.call(KEYS[1], ARGV[1], 2^53 - 1, 1e15, 0.1, 1e300, -1/0)';
    expect(evaluate(source, {}, { keys: ['k'], args: ['\xff'] })).toEqual([
      'k',
      '\xff',
      '9007199254740991',
      '1000000000000000',
      '0.1',
      '1e+300',
      '-inf',
    ]);
  });

  test('an error reply is raised by call and returned by pcall', () => {
    const call = (): Resp => ({ kind: 'error', text: 'WRONGTYPE no' });
    const source = '\nredis.call("x")';
    expect(evaluate(source, { call })).toBe(`WRONGTYPE no script: ${sha1Hex(source)}, on @user_script:2.`);
    expect(evaluate('return {redis.pcall("x").err, select(2, pcall(redis.call, "x"))}', { call })).toEqual([
      'WRONGTYPE no',
      'WRONGTYPE no',
    ]);
  });

  test.each<[Resp, Resp['kind']]>([
    [
      {
        kind: 'map',
        items: [
          { kind: 'bulk', text: 'a' },
          { kind: 'integer', value: 2n ** 60n },
        ],
      },
      'array',
    ],
    [{ kind: 'set', items: [{ kind: 'bulk', text: 'a' }] }, 'array'],
    [{ kind: 'double', text: '3.141' }, 'bulk'],
    [{ kind: 'bigNumber', text: '12' }, 'bulk'],
    [{ kind: 'verbatim', format: 'txt', text: 'a\nb' }, 'bulk'],
    [{ kind: 'boolean', value: false }, 'integer'],
    [{ kind: 'nil' }, 'nil'],
  ])('a type of protocol 3 arrives only if script and client use it, %#', (reply, older) => {
    const through = (script: number, protocol: 2 | 3): Resp =>
      replyOf(`redis.setresp(${script}) return redis.call("x")`, { call: () => reply }, { protocol });
    expect(through(3, 3)).toEqual(reply);
    expect([through(3, 2).kind, through(2, 3).kind]).toEqual([older, older]);
  });

  test.each([
    'pcall(redis.pcall, "x")',
    'xpcall(error, function() redis.call("x") end)',
    'xpcall(function() redis.call("x") end, type)',
  ])('an exception of the host passes through %s', (source) => {
    const thrown = new RangeError('from the host');
    expect(() =>
      evaluate(source, {
        call: () => {
          throw thrown;
        },
      }),
    ).toThrow(thrown);
    expect(evaluate('return 1')).toBe(1);
  });
});

describe('the sandbox', () => {
  test.each([
    'x = 1',
    'redis.call = 1',
    'setmetatable(_G, {})',
    'getmetatable(_G).__index = {}',
    'getmetatable("").__index = {}',
    'rawset(string, "x", 1)',
    'table.insert(cjson, 1)',
    'getfenv().KEYS = 1',
    'loadstring("x = 1")()',
    'function string.x() end',
  ])('%s is refused', (source) => expect(evaluate(source)).toContain('Attempt to modify a readonly table'));

  test.each(['print', 'os', 'debug', 'constructor', '__proto__', 'run', 'support'])('%s is no global', (name) => {
    expect(evaluate(`return ${name}`)).toContain(`nonexistent global variable '${name}'`);
  });

  test('nothing survives a run', () => {
    const source = `local seen = {cjson.encode(1/3), tostring({}), math.random(1e6), gcinfo(), #KEYS}
      cjson.encode_number_precision(2) math.randomseed(5) KEYS[1] = 1 return seen`;
    expect(evaluate(source)).toEqual(evaluate(source));
    expect(evaluate(source, {}, { seed: 1 })).not.toEqual(evaluate(source));
  });

  test('a binary chunk is not loaded', () => {
    expect(evaluate('return loadstring(string.dump(function() end))()')).toContain('attempt to call a nil value');
  });
});
