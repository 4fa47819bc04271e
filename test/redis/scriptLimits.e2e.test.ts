import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { program } from '../fixtures/peers/hostedApps.ts';
import { Processes, portOf, run, until } from '../fixtures/peers/processes.ts';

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

  // A cell can be whole before its leader knows where to send busy signals. It learns that with the paths.
  await until('the paths between all peers', async () => {
    const { pairs } = await (await fetch(`http://${processes.peers[0].http}/network`)).json();
    return (pairs.length === 6 && pairs.every(({ roundTripMs }) => roundTripMs > 0)) || undefined;
  });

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

async function setBudget(budgetMs: number): Promise<void> {
  const file = join(processes.folder, 'policy.yaml');
  writeFileSync(file, `guardrails: { script-budget: ${budgetMs} ms }`);
  const leader = await processes.leader();
  await run(process.execPath, [program, 'policy', 'set', file, '--data', leader.data]);
}

test('a long script finishes, others wait for it, and no leader changes', async () => {
  const fill = "for i = 1, 60000 do redis.call('set', 'k' .. i, i) end for i = 1, 1e8 do end return 1";
  const read = "local sum = 0 for i = 1, 60000 do sum = sum + redis.call('get', 'k' .. i) end return sum";
  const before = await elections();

  const replies = await Promise.all([clients[1].eval(fill, 0), ...clients.map((client) => client.incr('waited'))]);

  expect(Math.max(...replies.map(Number))).toBe(clients.length);
  expect(await clients[2].call('EVAL_RO', read, 0)).toBe(30_000 * 60_001);
  expect(await elections()).toEqual(before);
});

test('a leader that is paused in a script is replaced, and the script takes effect once (BUSY-1, BUSY-2, SCRIPT-4)', async () => {
  const leader = await processes.leader();
  const own = clients[processes.peers.indexOf(leader)];
  const [caller, other] = clients.filter((_, i) => processes.peers[i % 3] !== leader);
  const script = "redis.log(redis.LOG_WARNING, 'begun') for i = 1, 4e8 do end return redis.call('incr', 'once')";

  const reply = caller.eval(script, 0);
  await until('the start of the script', async () => leader.said.includes('begun') || undefined);
  leader.pause();
  expect(await reply).toBe(1);
  expect(await other.incr('once')).toBe(2);

  const read = own.get('once');
  leader.resume();
  expect(await read).toBe('2');
  await processes.untilWhole();
});

test('scripts that never end are aborted at the budget of the policy, and change nothing (SCRIPT-5)', async () => {
  const [other, ...callers] = clients;
  await setBudget(30);
  await expect.poll(() => errorOf(other, 'EVAL', bombs[0]), { timeout: 30_000 }).toContain('in 30 ms');
  const before = await elections();
  expect(before).not.toContain(null);

  const errors = callers.map((client, i) =>
    i < 16 ? errorOf(client, 'EVAL', `redis.call('incr', 'n') ${bombs[i % 4]}`) : errorOf(client, 'EVAL_RO', bombs[0]),
  );

  expect(await other.incr('other')).toBe(1);
  for (const error of await Promise.all(errors)) expect(error).toMatch(/^ERR /);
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
