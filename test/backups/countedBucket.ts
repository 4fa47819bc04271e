import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { vi } from 'vitest';
import { freePort } from '../../src/apps/runner/machine/ports.ts';
import { condaPrograms } from '../fixtures/testBed/condaPrograms.ts';

const host = '127.0.0.1';
export const login = { accessKey: 'TESTKEY', secretKey: 'testsecret' };

export interface CountedBucket {
  /** The address of the server, with its login. It has the bucket `backups`. */
  readonly origin: string;
  requests: number;
  /** How long each request for a snapshot waits. */
  delayMs: number;
  /** False: each request breaks off. */
  isReachable: boolean;
  /** How far the header `Date` of each response is ahead. */
  leadMs: number;
  stop(): Promise<void>;
}

const servers = { seaweedfs: startSeaweed, minio: startMinio };
export type BucketServer = keyof typeof servers;

async function startSeaweed(folder: string, port: number): Promise<ChildProcess> {
  const identity = { name: 'backups', credentials: [login], actions: ['Admin', 'Read', 'List', 'Write'] };
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities: [identity] }));

  const ports = [`-s3.port=${port}`, '-s3.port.iceberg=0', `-s3.port.grpc=${await freePort()}`];
  for (const part of ['master', 'volume', 'filer'])
    ports.push(`-${part}.port=${await freePort()}`, `-${part}.port.grpc=${await freePort()}`);

  const storage = '-dir=. -volume.max=100 -master.volumeSizeLimitMB=256 -master.telemetry=false';
  const sockets = `-ip=${host} -ip.bind=${host} -filer.localSocket=filer.sock -s3.localSocket=s3.sock`;
  const words = [...`-logtostderr server ${storage} ${sockets} -s3 -s3.config=s3.json`.split(' '), ...ports];
  return spawn(join(await condaPrograms('seaweedfs'), 'weed'), words, { cwd: folder, stdio: 'ignore' });
}

async function startMinio(folder: string, port: number): Promise<ChildProcess> {
  const secrets = { MINIO_ROOT_USER: login.accessKey, MINIO_ROOT_PASSWORD: login.secretKey };
  const env = { ...secrets, HOME: folder, MINIO_UPDATE: 'off', MINIO_BROWSER: 'off', MINIO_CALLHOME_ENABLE: 'off' };
  const words = ['server', '--address', `${host}:${port}`, 'data'];

  return spawn(join(await condaPrograms('minio-server'), 'minio'), words, { cwd: folder, env, stdio: 'ignore' });
}

/** Starts an S3 server on loopback, behind a proxy that counts and delays requests. */
export async function startCountedBucket(kind: BucketServer = 'seaweedfs'): Promise<CountedBucket> {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-bucket-'));
  const port = await freePort();
  const server = await servers[kind](folder, port);
  const ended = once(server, 'exit');

  const proxy = createServer(async (incoming, response) => {
    bucket.requests++;
    if (!bucket.isReachable) return response.destroy();
    if (incoming.url!.includes('/snapshots/')) await pause(bucket.delayMs);

    const { method, url: path, headers } = incoming;
    const outgoing = request({ host, port, method, path, headers }, (reply) => {
      const date = new Date(Date.parse(reply.headers.date!) + bucket.leadMs).toUTCString();
      reply.pipe(response.writeHead(reply.statusCode!, { ...reply.headers, date }));
    });
    incoming.pipe(outgoing.on('error', () => response.destroy()));
  });
  await once(proxy.listen(0, host), 'listening');

  const bucket: CountedBucket = {
    origin: `http://${login.accessKey}:${login.secretKey}@${host}:${(proxy.address() as AddressInfo).port}`,
    requests: 0,
    delayMs: 0,
    isReachable: true,
    leadMs: 0,
    async stop() {
      proxy.close().closeAllConnections();
      server.kill('SIGKILL');
      await ended;
      rmSync(folder, { recursive: true });
    },
  };

  await createBucket(port).catch(async (error) => {
    await bucket.stop();
    throw error;
  });
  return bucket;
}

/** restic creates the bucket of a new repository. */
async function createBucket(port: number): Promise<void> {
  await vi.waitFor(() => fetch(`http://${host}:${port}/`), { timeout: 180_000, interval: 500 });

  const secrets = { AWS_ACCESS_KEY_ID: login.accessKey, AWS_SECRET_ACCESS_KEY: login.secretKey, RESTIC_PASSWORD: 'x' };
  const words = ['init', '--no-cache', '--repo', `s3:http://${host}:${port}/backups/first`];
  await promisify(execFile)('restic', words, { env: { PATH: process.env['PATH'], ...secrets } });
}
