import { parentPort, workerData } from 'node:worker_threads';
import { must } from '../../foundation/base/index.ts';
import { keepTickShape } from '../../foundation/network/index.ts';
import { StartError } from './core/startupStatus.ts';
import { Peer } from './peer.ts';
import type { ThreadCommand, ThreadEvent, ThreadInit } from './threads/index.ts';

keepTickShape();

const port = must(parentPort, 'this module runs only in peer threads');
const { options, budget } = workerData as ThreadInit;
const tell = (word: ThreadEvent): void => port.postMessage(word);

/** Runs one peer until the main thread stops it or it ends by itself. Closing the port then ends the thread. */
async function run(): Promise<void> {
  const peer = await Peer.startSeat(options, budget, (text) => tell({ kind: 'progress', text }));
  port.on('message', ({ kind }: ThreadCommand) => {
    if (kind === 'stop') void peer.stop().then(() => port.close());
    else if (kind !== 'leave') peer.setDrained(kind === 'drain');
    else void peer.leave().then((outcome) => outcome !== 'left' && tell({ kind: 'notYetLeft' }));
  });

  const { address, redis, http } = peer;
  tell({ kind: 'ready', address, redis, http });
  tell({ kind: 'ended', endReason: await peer.ended });
  port.close();
}

run().catch((thrown: unknown) => {
  // Any other error is a bug. It ends the thread, and the main thread gets the error.
  if (!(thrown instanceof StartError)) throw thrown;
  tell({ kind: 'refused', reason: thrown.message });
  port.close();
});
