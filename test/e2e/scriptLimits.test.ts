import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Processes, portOf } from './processes.ts';

const bombs = [
  'while true do pcall(function() while true do end end) end',
  "local s = 'x' while true do s = s .. s end",
  'local function f() return 1 + f() end f()',
  "string.find(string.rep('a', 60), string.rep('a?', 60) .. string.rep('a', 60) .. 'b')",
];
let processes: Processes;
let clients: Redis[] = [];

beforeAll(async () => {
  processes = await Processes.start(3);
  await processes.untilWhole();
  clients = Array.from({ length: 21 }, (_, i) => new Redis(Number(portOf(processes.peers[i % 3].redis))));
});

afterAll(async () => {
  for (const client of clients) client.disconnect();
  await processes?.stop();
});

const electionsOf = async ({ http }) =>
  (await (await fetch(`http://${http}/metrics`)).text()).match(/^\w*elections.*/gm);
const elections = () => Promise.all(processes.peers.map(electionsOf));
const errorOf = (client, command, script) => client.call(command, script, 0).then(String, ({ message }) => message);

test('scripts that never end are aborted, change nothing, and cause no election (SCRIPT-4, SCRIPT-5)', async () => {
  const [other, ...callers] = clients;
  for (const bomb of bombs) expect(await errorOf(other, 'EVAL', `redis.call('incr', 'n') ${bomb}`)).toMatch(/^ERR /);
  const before = await elections();
  expect(before).not.toContain(null);
  const errors = callers.map((client, i) =>
    i < 16 ? errorOf(client, 'EVAL', `redis.call('incr', 'n') ${bombs[i % 4]}`) : errorOf(client, 'EVAL_RO', bombs[0]),
  );
  expect(await other.incr('other')).toBe(1);
  for (const error of await Promise.all(errors)) expect(error).toMatch(/^(ERR|TRYAGAIN) /);
  expect(await other.get('n')).toBeNull();
  expect(await elections()).toEqual(before);
});

test('above maxmemory all peers refuse commands that add data, also in scripts', async () => {
  const [a, b] = clients;
  await a.config('SET', 'maxmemory', '1kb');
  await expect(b.set('k', 1)).rejects.toThrow(/^OOM/);
  await expect(b.eval("redis.call('set', 'k', 1)", 0)).rejects.toThrow(/^OOM/);
  expect(await b.del('other')).toBe(1);
  await a.config('SET', 'maxmemory', '0');
  expect(await b.set('k', 1)).toBe('OK');
});
