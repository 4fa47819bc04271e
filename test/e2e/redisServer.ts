import { spawn } from 'node:child_process';
import { tmpdir } from 'node:os';
import { Redis } from 'ioredis';
import { freePort } from './processes.ts';

/** A real Redis that saves nothing, with a client. */
export interface RedisServer {
  readonly port: number;
  readonly client: Redis;
  stop(): void;
}

export async function startRedis(...options: string[]): Promise<RedisServer> {
  const port = await freePort();
  const words = ['--bind', '127.0.0.1', '--port', String(port), '--save', '', '--dbfilename', `none-${port}.rdb`];
  const child = spawn('redis-server', [...words, ...options], { stdio: 'ignore', cwd: tmpdir() });
  const client = new Redis(port, { maxRetriesPerRequest: null }).on('error', () => undefined);
  await client.ping();
  const stop = (): void => {
    client.disconnect();
    child.kill('SIGKILL');
  };
  return { port, client, stop };
}
