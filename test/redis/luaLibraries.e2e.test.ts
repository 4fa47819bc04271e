import { type ChildProcess, spawn } from 'node:child_process';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort, until } from '../fixtures/peers/processes.ts';
import { evaluate } from './lua/evaluate.ts';

let server: ChildProcess;
let redis: Redis;

beforeAll(async () => {
  const port = await freePort();
  server = spawn('redis-server', ['--bind', '127.0.0.1', '--port', String(port), '--save', ''], { stdio: 'ignore' });
  redis = new Redis({ host: '127.0.0.1', port, lazyConnect: true });
  redis.on('error', () => {});
  await until('Redis itself', async () => (await redis.ping().catch(() => undefined)) ?? undefined);
});

afterAll(() => {
  redis?.disconnect();
  server?.kill();
});

function plain(reply: unknown): unknown {
  if (Array.isArray(reply)) return reply.map(plain);
  return Buffer.isBuffer(reply) ? reply.toString('latin1') : reply;
}

async function expectSame(source: string): Promise<void> {
  const theirs = await redis.callBuffer('EVAL', source, 0).then(plain, (error: Error) => error.message);
  expect.soft(evaluate(source), source).toEqual(theirs);
}

/** Makes the results or the error of each call comparable as text. */
const show = `local function show(v)
  if type(v) == 'number' then return string.format('%.17g', v) end
  if type(v) ~= 'table' then return type(v) .. ':' .. tostring(v) end
  local parts = {}
  for k, x in pairs(v) do parts[#parts + 1] = show(k) .. '=' .. show(x) end
  table.sort(parts)
  return '{' .. table.concat(parts, ',') .. '}'
end
`;
const each = (values: string, call: string): string =>
  `${show}local all = {} for i, v in ipairs{${values}} do all[i] = show{pcall(function() return ${call} end)} end return all`;

const numbers = `0, 1, -1, -32, -33, 127, 128, -128, -129, 255, 256, -32768, -32769, 65535, 65536, 2^31, -2^31, -2^31-1,
  2^32, 2^53, -2^53, 2^62, 0.5, 1.5, 2.5, -2.5, 0.1, 1/3, 1e-5, 1e14, 1e15, 123456.789, 5e-324`;
const values = String.raw`${numbers}, 1e100, 1/0, true, false, '', 'a/"\\\0\1\127\200\n', ('x'):rep(32), ('x'):rep(256), {}, {{}},
  {1, {2, 'x'}}, {a = {b = 1}}, {[2] = 1}, {[20] = 1}, {[1.5] = 1}, {[true] = 1}, {1, nil, 3}, type, cjson.null, {unpack({}, 1, 3)}`;
const documents = String.raw`'', ' 1 ', '-', '+1', '01', '0x1f', '1e', '1.e2', '.5', '-inf', 'Infinity', 'nul', 'null', 'truex', '[1,]',
  '[1 2]', '[null,{}]', '{"a":1,}', '{"a" 1}', '{1:2}', '{"a":[1,{"b":false}]} x', '{"a":1', '"abc', '"\\q"', '"\\u12"', 'a\0',
  '"\\u0041\\u00e9\\u20AC\\ud83d\\ude00\\/\\n"', '"\\ud83d"', '"\\ude00"', '{"__proto__":1,"constructor":2}', ('['):rep(1001), {}`;
const layouts = `'b', 'B', '>h', '<H', '>i3', 'I', '>l', 'L', 'T', '>I9', 'f', '>d', '!4 b x i', '! b d', 'c2', 'c0', 's', 'Bc0', 'i33', '!3', '?'`;

test.each([
  [values, 'cjson.encode(v)'],
  [documents, 'cjson.decode(v)'],
  [`1, 5, 15, 'x'`, '(function(c) return c.encode_number_precision(v), c.encode(1/3) end)(cjson.new())'],
  [`true, 'off', 'null', 'x'`, '(function(c) return c.encode_invalid_numbers(v), c.encode{1/0} end)(cjson.new())'],
  [`true, false`, '(function(c) c.encode_sparse_array(v, 1, 1) return c.encode{[3] = 1} end)(cjson.new())'],
  [`true, false`, `(function(c) c.decode_invalid_numbers(v) return c.decode('0x1') end)(cjson.new())`],
  [values, 'cmsgpack.pack(v), cmsgpack.unpack(cmsgpack.pack(v, 1))'],
  [String.raw`'', '\193', '\196\1a', '\146\1', '\129\192\1', '\219\255\255\255\255', '\1\2\3'`, 'cmsgpack.unpack(v)'],
  ['-1, 0, 1, 2, 3, 4', String.raw`{cmsgpack.unpack_one('\1\2\3', v)}, cmsgpack.unpack_limit('\1\2\3', v, 1)`],
  [
    numbers,
    'bit.tobit(v), bit.bnot(v), bit.tohex(v), bit.tohex(v, -3), bit.bswap(v), bit.band(v, 255, 15), bit.bxor(v, 5)',
  ],
  [numbers, 'bit.lshift(v, 33), bit.rshift(v, 4), bit.arshift(v, 4), bit.rol(v, 0), bit.ror(v, 7), bit.bor(v, 1)'],
  [layouts, 'struct.pack(v, 2, -300.5), struct.unpack(v, struct.pack(v, -2, 70000))'],
  [layouts, String.raw`struct.unpack(v, '\9\2abc\0defghijklmnopq', 2)`],
  [layouts, 'struct.size(v)'],
  [
    numbers,
    `string.format('%d|%5.1f|%.0f|%e|%g|%#x|%-8s|%+.3i|%.30f|%G|%u', v, v, v, v, v, v, v, v, v, v, v), tostring(v)`,
  ],
  [`'%', '%y', '%100d', '%------d', '%c', '%q', '%5c', '%d %d'`, 'string.format(v, 65)'],
  ['0, 1, 42, -7', '(function() math.randomseed(v) return math.random(), math.random(10), math.random(-5, 5) end)()'],
  [`'', 'x', '-x', 'A b', '-A b\\r\\n', 1`, 'redis.error_reply(v), redis.status_reply(v), redis.sha1hex(v)'],
])('the same results as Redis, %#', (list, call) => expectSame(each(list, call)));

test.each([
  'return {1, 2.9, -2.9, true, false, "x", {ok = "a\\nb"}, {double = 1.5}, {big_number = "1"}, {map = {a = 1}}, nil, 1}',
  'error("x")',
  'error({err = "MY text"})',
  'error()',
  '\nlocal a\nreturn a.b',
  'return x',
  'x = 1',
  'redis.call()',
  'redis.call({})',
  'return redis.pcall()',
  'return {pcall(redis.call)}',
  'redis.setresp(4)',
  'redis.log(9, "x")',
  'rawset(_G, "x", 1)',
  'table.sort({1, 2}, error)',
  'return ("x"):bad()',
  'return +',
  'x = "a',
  '#!lua',
  '#!js\n',
  '#!lua a\n',
  '#!lua flags=x\n',
  '#!lua flags=no-writes\nerror("x")',
  'return unpack({}, 1, 8000)',
  'return #{unpack({}, 1, 7997)}',
  'return {_VERSION, redis.breakpoint()}',
])('the same reply as Redis: %s', expectSame);
