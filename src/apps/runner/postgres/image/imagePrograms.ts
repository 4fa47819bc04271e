import { setTimeout as pause } from 'node:timers/promises';
import { serverPollMs } from '../../data/index.ts';
import { ErrorTail, errorTailBytesMax, type ProcessGroup, portsInNetworkOf } from '../../machine/index.ts';
import { outcomeOf } from '../postgresHome.ts';
import type { ImageRun, ServerImage } from './serverImage.ts';

/** Runs a tool, and returns the end of its output without the last line break. Throws if it fails. */
export async function outputOf(image: ServerImage, run: Omit<ImageRun, 'kind'>, signal: AbortSignal): Promise<string> {
  const tail = new ErrorTail([]);
  let output = '';

  const group = await image.start({ ...run, kind: 'tool' }, (chunk, isError) => {
    if (isError) tail.append(chunk);
    else output = (output + String(chunk)).slice(-errorTailBytesMax);
  });

  await outcomeOf(group, tail, run.words[0]!, signal);
  return output.replace(/\n+$/, '');
}

/**
 * Waits until a server listens for other machines, and returns its ports; none if it has ended. The temporary server of
 * an entry point does not listen that way.
 */
export async function portsOfServer(group: ProcessGroup, signal: AbortSignal): Promise<readonly number[]> {
  while (!group.hasEnded) {
    const ports = await portsInNetworkOf(group.id);
    if (ports.length > 0) return ports;

    await pause(serverPollMs, undefined, { signal });
  }

  return [];
}
