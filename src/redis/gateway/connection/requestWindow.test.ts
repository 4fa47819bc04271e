import { expect, test } from 'vitest';
import { timeoutMs } from '../limits.ts';
import { type Answered, RequestWindow } from './requestWindow.ts';

interface Load {
  readonly clients: number;
  readonly size: number;
  /** The store executes one command after the other, in this time each. */
  readonly workMs: number;
  readonly roundTripMs: number;
}

/** Lets clients send 3,000 commands as fast as their windows allow. */
function run({ clients, size, workMs, roundTripMs }: Load): { slowestMs: number; allMs: number } {
  const inFlight: (Answered & { readonly window: RequestWindow })[] = [];
  let left = 3_000;
  let freeMs = 0;
  let slowestMs = 0;
  let nowMs = 0;
  const fill = (window: RequestWindow): void => {
    for (; left > 0 && window.hasRoom; left--) {
      window.enter(size);
      freeMs = Math.max(freeMs, nowMs) + workMs;
      inFlight.push({ window, size, calledMs: nowMs, tookMs: freeMs + roundTripMs - nowMs });
    }
  };
  for (let i = 0; i < clients; i++) fill(new RequestWindow());
  for (let next = inFlight.shift(); next !== undefined; next = inFlight.shift()) {
    nowMs = next.calledMs + next.tookMs;
    slowestMs = Math.max(slowestMs, next.tookMs);
    next.window.leave(next);
    next.window.onReply(8);
    fill(next.window);
  }
  return { slowestMs, allMs: nowMs };
}

test.each<Load>([
  { clients: 1, size: 15_000, workMs: 10, roundTripMs: 1 },
  { clients: 8, size: 15_000, workMs: 10, roundTripMs: 1 },
  { clients: 1, size: 40, workMs: 50, roundTripMs: 1 },
  { clients: 1, size: 100_000, workMs: 2, roundTripMs: 200 },
])('a bulk load keeps the store busy, and no command comes near its timeout: %j', (load) => {
  const { slowestMs, allMs } = run(load);
  expect(slowestMs).toBeLessThan(timeoutMs / 2);
  expect(allMs).toBeLessThan(1.5 * 3_000 * load.workMs);
});
