// Serves counters in the version of its argument. Each route takes a JSON array of arguments, and responds with JSON.
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { Redis } from 'ioredis';
import { openApp } from 'selfman/app';
import { connect } from 'selfman/client';
import { type Added, Counter1, Counter2 } from './counter.ts';

export interface Reply extends Added {
  /** The instance that got the request. */
  readonly caller: string;
}

const url = process.env['REDIS_URL']!;
const redis = new Redis(url, { lazyConnect: true });
const { store } = await connect(url);
const app = await openApp(store);
const upgraded = process.argv[2] === '2' ? await app.serve(Counter2) : undefined;
const counters = upgraded ?? (await app.serve(Counter1));

async function add(name: string, id: number): Promise<Reply> {
  const isNewCall = upgraded !== undefined && id % 2 === 1;
  const added = await (isNewCall ? upgraded.get(name).append(String(id)) : counters.get(name).add(id));

  return { ...added, caller: process.env['APP_INSTANCE']! };
}

const routes: Record<string, (...args: never[]) => Promise<unknown>> = {
  '/add': add,
  '/ids': (...names: string[]) => Promise.all(names.map((name) => counters.get(name).ids())),
  '/keys': (pattern: string) => redis.keys(pattern),
  '/publish': (command: string, channel: string, hex: string) => redis.call(command, channel, Buffer.from(hex, 'hex')),
};

async function handle(request: IncomingMessage): Promise<unknown> {
  const route = routes[request.url!];
  if (route === undefined) return 'ok';

  const args = (await json(request)) as never[];

  return route(...args);
}

createServer((request, response) => {
  handle(request).then(
    (result) => response.end(JSON.stringify(result)),
    (error) => response.writeHead(500).end(String(error)),
  );
}).listen(Number(process.env['PORT']), process.env['HOST']);

process.once('SIGTERM', () => app.close().then(() => process.exit()));
