/**
 * The volume process: all copies of volumes on one peer. It shows each primary to the kernel as a file, and never
 * touches the file system on it (VOL-9).
 */
import type { Socket } from 'node:net';
import type { VolumeOrder } from '../../hosting/index.ts';
import { volumeTickMs } from '../../volume/index.ts';
import { RunnerStreams, StreamCredential } from '../links/index.ts';
import type { Attachment } from './attachment.ts';
import { HostSpace } from './disk/hostSpace.ts';
import { heartbeatMs, missedHeartbeatsMax } from './limits.ts';
import { CopyLinks } from './links/copyLinks.ts';
import type { AttachOrder, BlockOrder, BlockReport, BlockSettings } from './messages.ts';
import { ServedCopy } from './servedCopy.ts';

const settings = JSON.parse(process.argv[2]!) as BlockSettings;
const credential = new StreamCredential(settings.keys);
const space = new HostSpace(settings.stores);
/** By id. */
const copies = new Map<string, ServedCopy>();

const streams = new RunnerStreams('volume', credential.value, {
  send: report,
  serve: (stream) => void links.serve(stream),
});
const links: CopyLinks = new CopyLinks({
  connect: (peer) => streams.connect({ peer, relay: '' }, { isResumable: true }),
  accept: (greeting, link) => copies.get(greeting.id)?.accept(greeting, link) ?? false,
});

let wanted: readonly VolumeOrder[] = [];
let reportedStates: string | undefined;
let ticks = 0;
let missedHeartbeats = 0;

function report(message: BlockReport): void {
  if (process.connected) process.send?.(message, () => undefined);
}

function attachments(): readonly Attachment[] {
  return [...copies.values()].flatMap((copy) => [...copy.attachments]);
}

function reconcile(): void {
  for (const [id, copy] of copies)
    if (!copy.isClosing && wanted.every(({ record }) => record.id !== id)) void close(id, copy);

  for (const order of wanted) {
    const copy =
      copies.get(order.record.id) ?? new ServedCopy({ ...settings, links, space, report, reportChanges }, order);
    copies.set(order.record.id, copy);
    copy.follow(order);
  }

  reportChanges();
}

async function close(id: string, copy: ServedCopy): Promise<void> {
  await copy.close();

  copies.delete(id);
  reconcile();
}

async function attach(order: AttachOrder): Promise<void> {
  await copies.get(order.id)?.attach(order);

  report({ kind: 'detached', path: order.path });
  reportChanges();
}

function reportChanges(): void {
  const states = Object.fromEntries([...copies].map(([id, { state }]) => [id, state]));
  const text = JSON.stringify(states);

  if (text !== reportedStates) report({ kind: 'states', states });
  reportedStates = text;
}

function tick(): void {
  space.measure();
  for (const copy of copies.values()) copy.tick();

  if (++ticks % (heartbeatMs / volumeTickMs) === 0) beat();
  reportChanges();
}

/** VOL-9: a runner that waits for a stalled device could not pass on the order that ends the stall. */
function beat(): void {
  missedHeartbeats++;
  report({ kind: 'states' });
  for (const copy of copies.values()) copy.measure();

  for (const attachment of attachments()) {
    attachment.onHeartbeat();
    if (Math.min(missedHeartbeats, attachment.stalledBeats) >= missedHeartbeatsMax)
      attachment.disconnect('it has stalled together with its runner');
  }
}

function follow(order: BlockOrder, socket: Socket | undefined): void {
  switch (order.kind) {
    case 'copies':
      credential.follow(order.peers);
      links.token = order.token;
      wanted = order.volumes;
      return reconcile();
    case 'attach':
      void attach(order);
      return;
    case 'judge':
      return copies.get(order.id)?.judge(order);
    case 'point':
      return copies.get(order.id)?.takePoint(order);
    case 'disconnect':
      return attachments()
        .find((one) => one.order.path === order.path)
        ?.disconnect('the runner has disconnected it');
    case 'heartbeat':
      missedHeartbeats = 0;
      return;
    case 'paths':
      return streams.follow(order);
    case 'socket':
    case 'handover':
      return streams.sockets.onMessage(order, socket);
  }
}

/** A regular exit would wait for the threads that wait for the kernel. The copies need none. */
function end(): void {
  process.kill(process.pid, 'SIGKILL');
}

process.on('uncaughtException', (error) => {
  process.stderr.write(`${error.stack}\n`);
  end();
});
process.on('disconnect', end);
if (!process.connected) end();

// The applications stop first, and need their volumes until then.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const)
  process.on(signal, () => undefined);

process.on('message', (order, socket) => follow(order as BlockOrder, socket as Socket | undefined));
setInterval(tick, volumeTickMs);
