import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { Peer } from '../../dist/peer/process/index.js';
import { openApp } from '../../src/sdk/appSdk/index.ts';
import { connect } from '../../src/sdk/client/node/index.ts';

/** A real peer for a test file, and instances that end with their test. */
export function callableRig() {
  const data = mkdtempSync(join(tmpdir(), 'selfman-callable-'));
  const closing = [];
  let peer: Peer;

  beforeAll(async () => {
    peer = await Peer.start({ name: 'a', data, redis: '127.0.0.1:0', http: '127.0.0.1:0' });
  });

  afterAll(async () => {
    await Promise.all(closing);
    await peer?.stop();
    rmSync(data, { recursive: true });
  });

  const url = () => `redis://${peer.redis}`;

  /** Closing `client` ends the instance like a crash: it hands nothing over. */
  async function instance(address = url()) {
    const client = await connect(address);
    const errors = [];
    const app = await openApp(client.store, {
      onError: (error, subject) => errors.push(`${subject}: ${error.message}`),
    });
    onTestFinished(() => void closing.push(Promise.allSettled([app.close()]).then(client.close)));
    return { app, client, store: client.store, errors };
  }

  async function serving(type) {
    const one = await instance();
    return { ...one, all: await one.app.serve(type) };
  }

  return { url, instance, serving, peer: () => peer };
}

export const namesUpTo = (count: number) => Array.from({ length: count }, (_, i) => `name ${i}`);
