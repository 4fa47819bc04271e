/** Pipelined load from redis-benchmark, which needs much less CPU for a request than `generator.mjs`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

const trialRequests = 50_000;

/**
 * Runs `{ store, addresses, work, lines, pipeline, durationMs }` at the first address, and returns the same figures as
 * the generator. redis-benchmark takes a number of requests and no duration, so a short run finds the rate first.
 * It exits with an error if a request fails. Its keys are its own: run `put` before `get`.
 */
export async function runRedisBenchmark({ work, durationMs, ...job }) {
  const test = work === 'put' ? 'set' : 'get';
  const { rate } = await runOnce(job, test, trialRequests);
  return runOnce(job, test, Math.ceil((rate * durationMs) / 1_000));
}

async function runOnce({ store, addresses, lines, pipeline }, test, requests) {
  const [host, port] = addresses[0].split(':');
  const words = ['-h', host, '-p', port, '-t', test, '-n', requests, '-c', lines, '-P', pipeline, '-d', 128];
  words.push('-r', 10_000, '--csv', ...(store === 'redis' ? ['--cluster'] : []));
  const script = 'TIMEFORMAT="cpu %P"; time redis-benchmark "$@"';
  const { stdout, stderr } = await promisify(execFile)('bash', ['-c', script, 'bash', ...words.map(String)]);
  const [, rate, , , p50Ms, , p99Ms] = JSON.parse(`[${stdout.trim().split('\n').at(-1)}]`).map(Number);
  return { rate, p50Ms, p99Ms, failed: 0, generatorCore: Number(/cpu ([\d.]+)/.exec(stderr)[1]) / 100 };
}
