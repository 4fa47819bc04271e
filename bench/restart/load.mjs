import { fork } from 'node:child_process';
import { Redis } from 'ioredis';
import { keyOf } from '../store/works.mjs';

export const valueBytes = 1_024;
const inFlight = 512;
const samples = 8_192;
const generator = new URL('../store/generator.mjs', import.meta.url);

function ask(addresses, job) {
  const child = fork(generator);
  child.send({ store: 'selfman', addresses, durationMs: Number.MAX_SAFE_INTEGER, ...job });
  return child;
}

/** Writes every key once. */
export async function fill(addresses, keys) {
  const child = ask(addresses, { work: 'fill', callers: inFlight, options: { keys, valueBytes } });
  await new Promise((done) => child.once('message', done));
  child.kill();
}

/**
 * Keeps rewriting random keys with the same value until it is killed, so that journals are long when the peers stop.
 */
export function rewrite(addresses, keys) {
  return ask(addresses, { work: 'put', callers: inFlight / 8, options: { keys, valueBytes } });
}

/** Reads a few thousand of the keys through one peer, and counts those that are missing or changed. */
export async function countMissing(address, keys) {
  const [host, port] = address.split(':');
  const client = new Redis({ host, port: Number(port) });
  const value = 'v'.repeat(valueBytes);
  let missing = 0;
  for (let read = 0; read < samples; read += inFlight) {
    const some = Array.from({ length: inFlight }, () => keyOf(Math.floor(Math.random() * keys)));
    for (const found of await client.mget(some)) if (found !== value) missing++;
  }
  client.disconnect();
  return missing;
}
