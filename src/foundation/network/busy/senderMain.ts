/** The thread that sends the busy signals of a peer. It stops and dies with its process. */
import { connect, type Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { splitAddress } from '../../base/index.ts';
import { busyIdleMs, busySignalMs } from '../limits.ts';
import { formatPreamble } from '../protocol/index.ts';
import type { SenderInit, SignalPlan } from './busySender.ts';
import { sealSignal } from './busySignal.ts';
import { activityOf } from './threadActivity.ts';
import { TurnWatch } from './turnWatch.ts';

const { turnCounter, statFile } = workerData as SenderInit;
const watch = new TurnWatch(() => activityOf(statFile));
const sockets = new Map<string, Socket>();
let plan: SignalPlan | undefined;

function open(address: string): Socket {
  const socket = connect({ ...splitAddress(address), noDelay: true, timeout: busyIdleMs });
  sockets.set(address, socket);

  // The next signal dials again.
  socket.on('error', () => undefined);
  socket.on('timeout', () => socket.destroy());
  socket.on('close', () => sockets.delete(address));
  return socket.resume();
}

function sendSignals({ peer, generation, secrets, targets }: SignalPlan, turn: number): void {
  const sequence = performance.now();

  for (const { address, mustRelay } of targets) {
    const socket = sockets.get(address) ?? open(address);
    if (socket.writableLength > 0) continue;

    const signal = sealSignal({ peer, generation, sequence, turn, mustRelay }, secrets);
    socket.write(`${formatPreamble({ kind: 'busy', signal })}\n`);
  }
}

parentPort!.on('message', (next: SignalPlan) => {
  plan = next;
});

setInterval(() => {
  const turn = Atomics.load(turnCounter, 0) >>> 0;
  const isBusy = watch.isBusy(turn, performance.now());
  if (isBusy && plan !== undefined) sendSignals(plan, turn);
}, busySignalMs);
