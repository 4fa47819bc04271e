import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePortsAt } from '../../bench/shared/freePorts.mjs';
import { httpPortsAbove, ingressPortsAbove, peerPortsAbove } from '../../src/cli/core/limits.ts';
import { until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
let folder: string;
const running = new Set<ChildProcess>();

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-ports-'));
});

afterAll(async () => {
  for (const cluster of running) await stop(cluster);
  rmSync(folder, { recursive: true });
});

/** Starts two peers whose Redis ports begin at `port`, and waits until they serve or the command ends. */
async function start(port: number): Promise<{ cluster: ChildProcess; said: string }> {
  const words = [program, 'cluster', '--peers', '2', '--port', String(port)];
  const cluster = spawn(process.execPath, words, { cwd: folder });
  running.add(cluster);
  let said = '';
  for (const stream of [cluster.stdout, cluster.stderr]) {
    stream.on('data', (chunk) => {
      said += chunk;
    });
  }
  await until('the cluster', async () => said.includes('Stop with Ctrl-C') || cluster.exitCode !== null || undefined);
  return { cluster, said };
}

async function stop(cluster: ChildProcess): Promise<void> {
  running.delete(cluster);
  if (cluster.exitCode !== null) return;
  cluster.kill('SIGTERM');
  await once(cluster, 'exit');
}

function redis(port: number, ...words: string[]): string {
  const command = [program, 'redis', '-p', String(port), ...words];
  return spawnSync(process.execPath, command, { encoding: 'utf8' }).stdout.trim();
}

test('a cluster starts at other ports, also with the data of an earlier start', async () => {
  // Fixed ports would reach the peers of another run on this machine.
  const distances = [0, peerPortsAbove, ingressPortsAbove, httpPortsAbove].flatMap((one) =>
    [0, 1, 10, 11].map((i) => one + i),
  );
  const port = await freePortsAt(distances);
  const first = await start(port);
  expect(first.said).toContain('Stop with Ctrl-C');
  expect(redis(port + 1, 'SET', 'hello', 'world')).toBe('OK');
  await stop(first.cluster);
  const thief = createServer().listen(port + 1, '127.0.0.1');
  await once(thief, 'listening');
  const refused = await start(port);
  thief.close();
  expect(refused.said).toContain(`127.0.0.1:${port + 1} is in use by another program`);
  expect(refused.said).toContain(`choose other ports with --port ${port + 10}`);
  await start(port + 10);
  expect(redis(port + 11, 'GET', 'hello')).toContain('world');
  // The folder with the peers, the folder of one of them, and neither of them lead to the same system.
  for (const words of [
    [],
    ['--data', '.selfman'],
    ['--data', '.selfman/b'],
    ['--http', `127.0.0.1:${port + 10 + httpPortsAbove}`],
  ]) {
    const { stdout } = spawnSync(process.execPath, [program, 'status', ...words], { cwd: folder, encoding: 'utf8' });
    expect(stdout).toMatch(/as peer [ab] sees it/);
  }
});

test('without any folder a command asks the default address', () => {
  const { SELFMAN_HTTP: _, ...env } = process.env;
  const cwd = mkdtempSync(join(folder, 'empty-'));
  const { stdout, stderr } = spawnSync(process.execPath, [program, 'status'], { cwd, env, encoding: 'utf8' });
  // Another system may run there.
  expect(stdout + stderr).toContain('127.0.0.1:8401');
});
