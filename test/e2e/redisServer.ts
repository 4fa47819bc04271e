import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { condaPrograms } from '../testBed/condaPrograms.ts';
import { freePort } from './processes.ts';

/** A real Redis that saves nothing, with a client. */
export interface RedisServer {
  readonly port: number;
  readonly client: Redis;
  stop(): void;
}

/** Starts that of Debian. */
export function startRedis(...options: string[]): Promise<RedisServer> {
  return startProgram('redis-server', options);
}

/** Starts a current Redis or Valkey from conda-forge. */
export async function startCurrent(which: 'redis' | 'valkey', ...options: string[]): Promise<RedisServer> {
  const programs = await condaPrograms(which === 'redis' ? 'redis-server=8.8' : 'valkey-server=9.1');
  return startProgram(join(programs, 'redis-server'), options);
}

async function startProgram(program: string, options: readonly string[]): Promise<RedisServer> {
  const port = await freePort();
  const words = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--dbfilename', `none-${port}.rdb`];
  const child = spawn(program, [...words, ...options], { stdio: 'ignore', cwd: tmpdir() });
  const client = new Redis(port, { maxRetriesPerRequest: null }).on('error', () => undefined);
  await client.ping();
  const stop = (): void => {
    client.disconnect();
    child.kill('SIGKILL');
  };
  return { port, client, stop };
}
