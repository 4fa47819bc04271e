import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { passedBytesMax } from './limits.ts';

let passedBytes = 0;
let collector: NodeJS.GCFunction | undefined;

/**
 * Counts a chunk that this process passes on, and frees such chunks in time. They take little of the heap, so V8 lets
 * them pile up: to 64 MB.
 */
export function countPassedBytes(chunk: Uint8Array): void {
  passedBytes += chunk.length;
  if (passedBytes < passedBytesMax) return;

  passedBytes = 0;
  collector ??= exposeCollector();
  collector({ type: 'minor' });
}

/** Only a context that is created while the flag is set has the function. */
function exposeCollector(): NodeJS.GCFunction {
  setFlagsFromString('--expose-gc');
  const exposed: NodeJS.GCFunction = runInNewContext('gc');
  setFlagsFromString('--no-expose-gc');

  return exposed;
}
