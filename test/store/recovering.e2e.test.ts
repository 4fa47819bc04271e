import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PeerProcess } from '../fixtures/peers/peerProcess.ts';
import { Processes, portOf, run, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');

let processes: Processes;

beforeAll(async () => {
  processes = await Processes.start(3);
  await selfman('status', '--wait');
});

afterAll(async () => {
  await processes?.stop();
});

function selfman(...words: string[]): Promise<string> {
  return run('node', [program, ...words, '--data', processes.folder]).catch(
    (error: { readonly stdout: string; readonly stderr: string }) => error.stdout + error.stderr,
  );
}

test('a cell without its majority is unavailable until somebody spells out what is given up; then it goes on and heals', {
  timeout: 240_000,
}, async () => {
  const [a, ...others] = processes.peers as [PeerProcess, ...PeerProcess[]];
  const redis = (...words: string[]) => run('redis-cli', ['-p', portOf(a.redis), ...words]).catch(String);
  for (let i = 0; i < 20; i++) expect(await redis('SET', `kept:${i}`, String(i))).toBe('OK\n');
  const recover = (...words: string[]) => selfman('recover', '1', '--name', 'a', ...words);
  expect(await recover()).toContain('add --unsafe');
  expect(await recover('--unsafe')).toContain('a majority of its members is not lost');
  for (const peer of others) {
    await peer.kill();
    rmSync(peer.data, { recursive: true });
  }
  await a.kill();
  // It is not ready before the cell has been recovered, and says until then what it waits for.
  void a.start().catch(() => undefined);
  await until('both dead', async () => {
    const dead = (await a.status())?.peers.filter(({ status }) => status === 'dead');
    return dead?.length === 2 || undefined;
  });
  expect(await selfman('status', '--http', a.http)).toMatch(
    /survives now: unavailable[\s\S]+1 +lowest .. highest +\d+ +none/,
  );
  const awaited = /Waiting for a majority of the members of cell 1 \([bc] is away, [bc] is away\)/;
  await until('what it waits for', async () => awaited.test(a.said) || undefined);
  expect(await redis('SET', 'new', 'x')).toMatch(/CLUSTERDOWN|UNKNOWN/);
  const loss = /--loss "(.+)"/.exec(await recover('--unsafe'))![1]!;
  expect(loss).toMatch(/^I give up all that only b#\w+ and c#\w+ had of cell 1$/);
  expect(await recover('--unsafe', '--loss', 'yes')).toContain('Confirm the loss');
  expect(await redis('SET', 'new', 'x')).toMatch(/CLUSTERDOWN|UNKNOWN/);
  const recovered = await recover('--unsafe', '--loss', loss);
  expect(recovered).toContain('continues with the copy of this peer');
  await until('writes again', async () => (await redis('SET', 'new', 'y')) === 'OK\n' || undefined);
  for (let i = 0; i < 20; i++) expect(await redis('GET', `kept:${i}`)).toBe(`${i}\n`);
  // The records of the system have a cell of their own, which is lost too.
  const advice = /which has the applications, users and policy, is unavailable.* selfman cells recover (\S+) --unsafe/;
  const reserved = advice.exec(recovered)![1]!;
  for (const command of ['status', 'decisions', 'apps'])
    expect(await selfman(command, '--http', a.http)).toMatch(advice);
  const again = (...words: string[]) => selfman('recover', reserved, '--name', 'a', '--unsafe', ...words);
  expect(await again('--loss', /--loss "(.+)"/.exec(await again())![1]!)).toMatch(/^Cell \S+ continues[^\n]*\n$/);
  await until('the policy', async () => (await fetch(`http://${a.http}/policy`)).ok || undefined);
  await a.kill();
  await a.start();
  await processes.startPeer('d');
  await processes.startPeer('e');
  await until('three members again', async () => (await a.status())?.cells[0]?.members.length === 3 || undefined);
  expect(await redis('GET', 'new')).toBe('y\n');
});
