// Calls counters until standard input ends, and prints each call. The argument is a `LoadPlan` as JSON.
// It does not wait for responses, so a call that hangs does not delay the next one.
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import type { Reply } from './app/server.ts';

export interface LoadPlan {
  readonly app: string;
  readonly hosts: readonly string[];
  /** They are called in turn. A name may appear several times. */
  readonly names: readonly string[];
}

/** The times are those of `Date.now`. A call has either a reply or an error. */
export interface Call {
  readonly id: number;
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly reply?: Reply;
  readonly error?: string;
}

const callEveryMs = 10;
const callsMax = 60_000;
const callMsMax = 70_000;
const { app, hosts, names }: LoadPlan = JSON.parse(process.argv[2]!);

async function add(name: string, id: number): Promise<Reply> {
  const host = hosts[Math.floor(Math.random() * hosts.length)];
  const headers = { host: `${app}.localhost` };
  const options = { host, headers, path: '/add', method: 'POST', signal: AbortSignal.timeout(callMsMax) };

  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(options, resolve)
      .on('error', reject)
      .end(JSON.stringify([name, id]));
  });
  const body = await text(response);
  if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body.slice(0, 200)}`);

  return JSON.parse(body);
}

async function call(id: number): Promise<void> {
  const name = names[id % names.length]!;
  const startMs = Date.now();
  const outcome = await add(name, id).then(
    (reply) => ({ reply }),
    (error: Error) => ({ error: error.message }),
  );

  console.log(JSON.stringify({ id, name, startMs, endMs: Date.now(), ...outcome } satisfies Call));
}

process.stdin.resume();

for (let id = 0; id < callsMax && !process.stdin.readableEnded; id++) {
  void call(id);
  await pause(callEveryMs);
}
