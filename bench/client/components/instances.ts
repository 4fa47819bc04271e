import { fork } from 'node:child_process';
import { once } from 'node:events';
import { type App, openApp } from 'selfman/app';
import { connect } from 'selfman/client';
import type { Usage } from './instanceProgram.ts';
import type { Peers } from './part.ts';

/** A process that serves all counters. */
export interface Instance {
  readonly origin: string;
  usage(options: { mustCollect: boolean }): Promise<Usage>;
}

export type Store = Awaited<ReturnType<typeof connect>>['store'];

const execArgv = ['--expose-gc'];

/** Runs `use` with an instance in another process, which has the default heap of Node. */
export async function withInstance<T>(
  peers: Peers,
  sleepAfterMs: number,
  use: (instance: Instance) => Promise<T>,
): Promise<T> {
  const url = `redis://${await peers.leaderAddress()}`;
  const child = fork(new URL('instanceProgram.ts', import.meta.url), [url, String(sleepAfterMs)], { execArgv });
  const exit = once(child, 'exit');

  async function nextMessage<M>(): Promise<M> {
    const failure = exit.then(([code, signal]) =>
      Promise.reject(new Error(`The instance ended with ${code ?? signal}.`)),
    );
    const [message] = await Promise.race([once(child, 'message'), failure]);

    return message;
  }

  function usage(options: { mustCollect: boolean }): Promise<Usage> {
    child.send(options);

    return nextMessage();
  }

  try {
    return await use({ origin: `http://127.0.0.1:${await nextMessage()}`, usage });
  } finally {
    child.kill();
    await exit;
  }
}

/** Runs `use` with an instance in this process. */
export async function withApp<T>(peers: Peers, use: (app: App, store: Store) => Promise<T>): Promise<T> {
  const client = await connect(`redis://${await peers.leaderAddress()}`);
  const app = await openApp(client.store);

  try {
    return await use(app, client.store);
  } finally {
    await app.close();
    await client.close();
  }
}
