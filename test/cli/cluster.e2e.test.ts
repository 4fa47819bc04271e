import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { StatusReport } from '../../src/management/httpApi/index.ts';
import { Processes, until } from '../fixtures/peers/processes.ts';

const program = join(import.meta.dirname, '../../dist/cli/main.js');
/**
 * Far from a, b and c, so that the ports derived from the letter are unlikely to belong to a system running on this
 * machine.
 */
const name = 'w';
const redisPort = 6423;
const status = 'http://127.0.0.1:8423/status';

let processes: Processes;
let cluster: ChildProcess;
let said = '';

beforeAll(async () => {
  processes = await Processes.start(0);
  await (await processes.startPeer(name)).stop();
  cluster = spawn(process.execPath, [program, 'cluster', '--peers', '1', '--data', processes.folder]);
  for (const stream of [cluster.stdout, cluster.stderr]) {
    stream!.on('data', (chunk) => {
      said += chunk;
    });
  }
  await until('the first start', async () => said.includes('Stop with Ctrl-C') || undefined);
});

afterAll(async () => {
  if (cluster?.exitCode === null) {
    cluster.kill('SIGTERM');
    await once(cluster, 'exit');
  }
  await processes?.stop();
});

/** The process of the peer, once it answers and is another than the one before. */
function peerAfter(before: number): Promise<number> {
  return until('the peer', async () => {
    const report = await fetch(status).then(
      (response) => response.json() as Promise<StatusReport>,
      () => undefined,
    );
    return report === undefined || report.self.processId === before ? undefined : report.self.processId;
  });
}

/** Takes the port of the peer as soon as that is free. */
function takePort(): Promise<Server> {
  return until('the port', async () => {
    const server = createServer().listen(redisPort, '127.0.0.1');
    return once(server, 'listening').then(
      () => server,
      () => undefined,
    );
  });
}

test('a peer whose start fails once, for another program has its port, is started again', async () => {
  const before = await peerAfter(0);
  process.kill(before, 'SIGKILL');
  const thief = await takePort();
  await until('a start that fails', async () => said.includes('could not start. Restarting it') || undefined);
  thief.close();
  await peerAfter(before);
});

test('peers go on where nobody reads any more what the cluster prints', async () => {
  const before = await peerAfter(0);
  cluster.stdout!.destroy();
  process.kill(before, 'SIGKILL');
  await peerAfter(before);
  expect(cluster.exitCode).toBeNull();
});
