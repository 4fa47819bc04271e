import { createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { idOfAuthority, PeerCredential, readKeys, SecureAcceptor, welcomePeer } from '../security/index.ts';
import { DataTier } from './data/dataTier.ts';
import { Ingress } from './ingress/ingress.ts';
import { listen } from './ingress/listeners.ts';
import { PeerLinks } from './ingress/peerLinks.ts';
import { tcpOptions } from './ingress/port.ts';
import { RequestLog } from './ingress/requestLog.ts';
import { TrustedProxies } from './ingress/trustedProxies.ts';
import { Machine } from './instance/machine.ts';
import { closeInheritedFiles } from './isolation/inheritedFiles.ts';
import { storesName } from './isolation/permissions.ts';
import { orphanMsMax } from './limits.ts';
import type { PeerMessage, RunnerMessage, RunnerSettings, Task, TaskOrder } from './messages.ts';
import { TaskList } from './taskList.ts';

closeInheritedFiles();
const tlsPort = 443;
const settings = JSON.parse(process.argv[2]!) as RunnerSettings;
const folder = join(settings.folder, 'run');
const keys = settings.keys === '' ? undefined : readKeys(settings.keys);
const credential = keys?.ok && keys.value !== undefined ? new PeerCredential(keys.value, []) : undefined;

let [ingressAddress, relayAddress, problem] = ['', '', ''];
/** The port through which the video process reaches other peers. It is opened with the first stream. */
let tunnel: { address: string } | undefined;
let isReportPending = false;
let followed: readonly Task[] = [];

/**
 * A write fails if the peer has just died. Without the callback, the error would end this process before its instances.
 */
function send(message: RunnerMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}

/** Changes of one turn are reported together. */
function scheduleReport(): void {
  if (isReportPending) return;
  isReportPending = true;
  setImmediate(() => {
    isReportPending = false;
    send({
      kind: 'report',
      ingress: ingressAddress,
      relay: relayAddress,
      problem,
      ...(tunnel && { tunnel: tunnel.address }),
      ...tasks.report,
    });
  });
}

const services = new Map<string, Promise<string>>();

/** Other services of an application are reached at ports of this ingress, which balances over their instances. */
function addressOf(app: string, service: string): Promise<string> {
  const name = `${app} ${service}`;
  const known =
    services.get(name) ?? listen(ingress.openFor(app, service), '127.0.0.1', 0).then((at) => `http://${at}`);
  services.set(name, known);
  return known;
}

const machine = new Machine(
  { data: join(settings.folder, '..'), folder, isSecured: credential !== undefined },
  scheduleReport,
  async ({ app, uses }) => {
    const urls = uses
      .filter(({ isStore }) => !isStore)
      .map(async ({ service, isDatabase }) => {
        const url = await (isDatabase ? data.urlOf(app, service) : addressOf(app, service));
        return [service, url] as const;
      });
    return new Map(await Promise.all(urls));
  },
);
const links = new PeerLinks(credential);
const data: DataTier = new DataTier({
  ...{ machine, links, logs: folder, folder: join(settings.folder, '..', storesName) },
  onReport: (report) => relayAddress !== '' && send({ kind: 'data', data: { ...report, relay: relayAddress } }),
});
const tasks = new TaskList(folder, machine, (task) => data.claim(task));
/** The log of an application is removed after a day without requests. */
const requests = new RequestLog((app, lines) => machine.logIn(join(folder, `${app}.requests`)).add(Buffer.from(lines)));
const ingress = new Ingress(
  (app) => tasks.backendsOf(app),
  links,
  requests,
  new TrustedProxies(settings.trustedProxies),
);
const { listeners } = ingress;

/** Accepts requests from other peers. In a system with TLS they must authenticate. */
async function openRelay(): Promise<string> {
  const relay = ingress.openRelay((handlers) => data.forPeers(handlers));
  if (credential === undefined) return listeners.open(relay, settings.relayHost, 0);
  const acceptor = new SecureAcceptor(
    credential,
    true,
    (socket) => {
      if (credential.objection(socket) !== undefined) return void socket.destroy();
      welcomePeer(socket);
      relay.emit('connection', socket);
    },
    () => undefined,
  );
  const server = createServer(tcpOptions, (tcp) => {
    tcp.on('error', () => tcp.destroy());
    acceptor.accept(tcp);
  });
  return listeners.open(server, settings.relayHost, 0);
}

async function begin(): Promise<void> {
  relayAddress = await openRelay();
  // Plain requests can be redirected only if the standard TLS port is served.
  const isRedirected = settings.ingress.some(({ port }) => port === tlsPort);
  const open = settings.ingress.map(({ host, port }) => listeners.open(ingress.open(isRedirected), host, port));
  ingressAddress = (await Promise.all(open))[0] ?? '';
}

/** After the authority was replaced, the peer has stored the new one. */
function followPeers({ admission, authority }: TaskOrder): void {
  if (credential === undefined || admission === undefined) return;
  const stored = authority === idOfAuthority(credential.keys.authority) ? undefined : readKeys(settings.keys);
  credential.update((stored?.ok && stored.value) || credential.keys, admission);
}

function followVideo({ video }: TaskOrder): void {
  ingress.video.follow(video);
  if (video === undefined || tunnel !== undefined) return;
  tunnel = { address: '' };
  listeners.open(ingress.video.openTunnel(), '127.0.0.1', 0).then(
    (address) => {
      tunnel = { address };
      scheduleReport();
    },
    // The next order tries again.
    () => void (tunnel = undefined),
  );
}

function follow(order: PeerMessage): void {
  if (order.kind === 'order') {
    if (order.routes !== undefined) ingress.follow(order.routes);
    ingress.certificates.follow(order.certificates, order.challenges);
    followPeers(order);
    followVideo(order);
    followed = order.tasks;
    return tasks.follow(followed, order.standby);
  }
  if (order.kind === 'data') return data.follow(order);
  if (order.kind === 'input')
    return void tasks.read(order).then(() => send({ kind: 'command', id: order.id, hasRead: true }));
  if (order.kind !== 'command') return tasks.onClientEvent(order);
  const { id } = order.task;
  const print = (chunk: Buffer, isError: boolean): void =>
    send({ kind: 'command', id, output: { bytes: chunk.toString('base64'), isError } });
  void tasks.run(order, print).then((code) => send({ kind: 'command', id, code }));
}

/**
 * Graceful shutdown after the peer has exited. Open requests complete, then the instances stop. Workers serve no
 * requests and stop at once, because their replacements may start soon.
 */
function shutDownGracefully(): void {
  tasks.follow(followed.filter(({ check }) => check !== ''));
  const databases = data.stopDatabases();
  void listeners
    .close()
    .then(async () => {
      tasks.follow([]);
      await Promise.all([machine.endInstances(orphanMsMax), Promise.race([databases, pause(orphanMsMax)])]);
      await data.stopFolders();
      await machine.endAll();
    })
    .finally(() => process.exit());
}

process.on('message', (order) => follow(order as PeerMessage));
process.on('disconnect', shutDownGracefully);
process.once('exit', () => requests.flush());
if (!process.connected) process.exit();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const)
  process.on(signal, () => undefined);
begin()
  .catch((error: Error) => {
    problem =
      'code' in error && error.code === 'EADDRINUSE'
        ? `${error.message}. Give this peer another address with --ingress`
        : error.message;
  })
  .finally(scheduleReport);
