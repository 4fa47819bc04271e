import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isLoopback } from '../../foundation/base/index.ts';
import { authenticator, growYoungHeapUnderLoad, keepTickShape } from '../../foundation/network/index.ts';
import { shortDigest, type Throttling, type UsedService } from '../hosting/index.ts';
import { DataTier } from './dataTier.ts';
import { Containers, ImageJobs, Images, ServerContainers, WrittenLayers } from './drivers/index.ts';
import { drainMsMax, Ingress, PeerLinks, RequestLog, TrustedProxies } from './ingress/index.ts';
import { Workloads } from './instance/workloads.ts';
import { isJob, type Job, Jobs } from './jobs.ts';
import { cacheReserveBytes, cleanUpMs, faultLogMs, heartbeatMs, patientDrainMsMax } from './limits.ts';
import {
  AppClients,
  OlderPeerPort,
  type PathOrder,
  PublicPorts,
  RunnerStreams,
  StreamCredential,
  TcpRouter,
} from './links/index.ts';
import {
  accessLogSuffix,
  closeInheritedFiles,
  imagesName,
  isOfApplication,
  Machine,
  orphanMsMax,
  type PublicSocket,
  spaceOf,
  storesName,
} from './machine/index.ts';
import type { JobReport, PeerMessage, RunnerMessage, RunnerSettings, TaskOrder } from './messages.ts';
import { PageRequests } from './pageRequests.ts';
import { watchPeer } from './peerWatch.ts';
import { SelfTest } from './selfTest/index.ts';
import { ServicePorts } from './servicePorts.ts';
import { TaskList } from './taskList.ts';
import { Tunnels } from './tunnels.ts';
import { type PlacedTask, servesRequests, type WorkloadTask } from './workload/index.ts';

closeInheritedFiles();
keepTickShape();
growYoungHeapUnderLoad();

const tlsPort = 443;
const isRoot = process.getuid?.() === 0;
const settings = JSON.parse(process.argv[2]!) as RunnerSettings;
const folder = join(settings.folder, 'run');
const credential = new StreamCredential(settings.keys);

let ingressAddress = '';
const ingressSockets: PublicSocket[] = [];
let problem = '';
/** The port through which the video process reaches other peers. It is opened with the first stream. */
let tunnel: { address: string } | undefined;
let lastFaultMs = Number.NEGATIVE_INFINITY;
let isReportPending = false;
/** The clients that were refused before the last heartbeat. */
let throttled: readonly Throttling[] = [];
let followed: readonly PlacedTask[] = [];

/**
 * A write fails if the peer has just died. Without the callback, the error would end this process before its instances.
 */
function send(message: RunnerMessage): void {
  if (process.connected) process.send?.(message, () => undefined);
}

/** Passes an exception to the log of the peer. Each request may repeat it, so the rate is limited. */
function onFault({ code, stack, message }: NodeJS.ErrnoException): void {
  const hasClientLeft = code === 'ERR_STREAM_PREMATURE_CLOSE' || code === 'ERR_STREAM_UNABLE_TO_PIPE';
  if (hasClientLeft || performance.now() - lastFaultMs < faultLogMs) return;

  lastFaultMs = performance.now();
  send({ kind: 'fault', text: stack ?? message });
}

/** Changes of one turn are reported together. */
function scheduleReport(): void {
  if (isReportPending) return;
  isReportPending = true;
  setImmediate(() => {
    isReportPending = false;

    const { report } = tasks;
    send({
      kind: 'report',
      ingress: ingressAddress,
      relay: olderPeerPort.address,
      problem,
      confinementGap: machine.confinement.gap,
      ...(tunnel && { tunnel: tunnel.address }),
      ...report,
      containers: selfTest.containers,
      cannotJail: selfTest.hasFailed('jail'),
      selfTestFailures: selfTest.failures,
      images: images.store.digests.map(shortDigest),
      unpacked: images.unpacked.map(shortDigest),
      blockedPorts: publicPorts.blocked,
      traffic: [...report.traffic, ...ingress.outcomes.refused],
      refusals: ingress.overload.refusals.counts,
      regressions: ingress.releases.regressions,
      throttled,
      appUse: clients.report,
      servedNames: ingress.servedNames.report,
      ...(isRoot ? { layers: layers.report } : { lacksRoot: true }),
    });
  });
}

function sendHeartbeat(): void {
  const requests = ingress.outcomes.take();
  send({ kind: 'heartbeat', requests });

  const hadThrottled = throttled.length > 0;
  throttled = ingress.overload.refusals.takeRecent();

  // Without an instance on this peer nothing else would report the refused requests.
  if (requests.length > 0 || throttled.length > 0 || hadThrottled) scheduleReport();
}

/** Other services of an application are reached at ports of this ingress, which balances over their instances. */
const servicePorts: ServicePorts = new ServicePorts((app, service, scheme) =>
  scheme === 'tcp' ? tcpRouter.serverFor({ app, service }) : ingress.openFor(app, service),
);

const machine = new Machine(
  { data: join(settings.folder, '..'), folder, isSecured: credential.value !== undefined },
  scheduleReport,
);
const clients = new AppClients(scheduleReport);
const streams = new RunnerStreams('runner', credential.value, { send, serve: servePeer });
const links = new PeerLinks(streams);
const stores = join(settings.folder, '..', storesName);
const data: DataTier = new DataTier({
  machine,
  streams,
  keys: settings.keys,
  logs: folder,
  folder: stores,
  images: () => servers,
  selfTest: () => selfTest,
  onReport: (report) => send({ kind: 'data', data: { ...report, relay: olderPeerPort.address } }),
});
const tcpRouter: TcpRouter = new TcpRouter(data.links, (app, id, port) => tasks.connect(app, id, port), clients);
const publicPorts: PublicPorts = new PublicPorts(
  tcpRouter,
  settings.ingress.map(({ host }) => host),
  scheduleReport,
);
const images: Images = new Images({
  machine,
  folder: join(settings.folder, imagesName),
  links: data.links,
  inUse: () => [...tasks.images, ...servers.digests],
  repository: () => data.order?.repository,
  onFault: ({ message }) => send({ kind: 'fault', text: message }),
});
const containers = new Containers({
  machine,
  folder: join(settings.folder, 'containers'),
  router: tcpRouter,
  admit: (app, service, client) => data.admit(app, service, client),
  openImage: (digest) => images.open(digest),
  onFault: (text) => send({ kind: 'fault', text }),
});
const layers = new WrittenLayers(join(settings.folder, 'written'), {
  links: data.links,
  openImage: (digest) => images.open(digest),
  onChange: scheduleReport,
});
const workloads = new Workloads({ machine, storage: data.storage, containers, layers, servicesFor });
const tasks: TaskList = new TaskList(folder, workloads);
const servers: ServerContainers = new ServerContainers({
  machine,
  stores,
  runc: containers.runc,
  openImage: (digest) => images.open(digest),
  openRelease: (task) => workloads.releases.folderOf(task),
});
const selfTest: SelfTest = new SelfTest({
  machine,
  stores,
  runc: containers.runc,
  path: join(settings.folder, 'self-test.json'),
  probeVolumes: () => data.probeVolumes(),
  onChange() {
    scheduleReport();
    data.onSelfTest();
  },
});
/** The log of an application is removed after a day without requests. */
const accessLogOf = (app: string) => machine.logIn(join(folder, app + accessLogSuffix));
const requests = new RequestLog((app, lines) => accessLogOf(app).add(Buffer.from(lines)));
const proxies = new TrustedProxies(settings.trustedProxies);
const ingress = new Ingress((app) => tasks.backendsOf(app), links, requests, proxies, clients);
ingress.onFault = onFault;
ingress.servedNames.host = { readLog: (app) => accessLogOf(app).lines(), onChange: scheduleReport };
// On loopback alone, the local name is the public address of an application.
if (isRoot && settings.ingress.some(({ host }) => !isLoopback(host))) ingress.access.isOfApplication = isOfApplication;
ingress.webhooks.host = {
  lookUp: () => send({ kind: 'webhookLookup' }),
  onWebhook: (app) => send({ kind: 'webhook', app }),
};
ingress.containers.pass = (client, target) => tcpRouter.passFromOutside(client, target);
publicPorts.intercept = ingress.openPublished();
machine.confinement.share(() => [...ingressSockets, ...publicPorts.sockets]);
const { listeners } = ingress;
const jobs = new Jobs({
  selfTest,
  folder,
  workloads,
  servers,
  images: new ImageJobs(machine, images),
  tunnels: new Tunnels({
    router: tcpRouter,
    clients,
    admit: (app, service, client) => data.admit(app, service, client),
    urlOf,
  }),
  pages: new PageRequests(ingress),
  partsOf: (database) => data.partsOf(database),
  self: () => data.order?.self ?? '',
});

const relay = ingress.openRelay((handlers) => data.forPeers(handlers));
const olderPeerPort = new OlderPeerPort(settings.relayHost, {
  accept: authenticator(credential.value, servePeer),
  onChange: scheduleReport,
  onFault,
});

/** The peer itself gives a task the addresses of its stores. */
async function servicesFor({ app, uses }: WorkloadTask): Promise<ReadonlyMap<string, string>> {
  const urls = uses
    .filter(({ isStore }) => !isStore)
    .map(async (used) => [used.service, await urlOf(app, used)] as const);

  return new Map(await Promise.all(urls));
}

function urlOf(app: string, used: UsedService): Promise<string> {
  return used.isDatabase ? data.urlOf(app, used.service, used.extensions) : servicePorts.urlOf(app, used);
}

function servePeer(stream: Socket): void {
  listeners.adopt(relay, stream);
}

function followPaths(order: PathOrder): void {
  streams.follow(order);
  links.onPaths();

  if (order.olderPeers.length > 0) olderPeerPort.open();
  else olderPeerPort.close();
}

async function begin(): Promise<void> {
  // Plain requests can be redirected only if the standard TLS port is served.
  const isRedirected = settings.ingress.some(({ port }) => port === tlsPort);
  const open = settings.ingress.map(async ({ host, port }) => {
    const server = ingress.open(isRedirected);
    const address = await listeners.open(server, host, port);
    ingressSockets.push({ ...(server.address() as AddressInfo), protocol: 'tcp' });

    return address;
  });
  ingressAddress = (await Promise.all(open))[0] ?? '';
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

function runJob(job: Job): void {
  const tell = (news: JobReport['news']): void => send({ kind: 'job', id: job.id, news });
  void jobs.run(job, tell).then(tell);
}

function follow(order: PeerMessage, socket: Socket | undefined): void {
  if (order.kind === 'socket' || order.kind === 'handover') return streams.sockets.onMessage(order, socket);
  if (order.kind === 'paths') return followPaths(order);
  if (order.kind === 'order') {
    clients.follow(order.sleepers ?? []);
    if (order.routes !== undefined) ingress.follow(order.routes, order.recipients);
    proxies.follow(order.proxies ?? []);
    ingress.certificates.follow(order.certificates, order.challenges);
    if (order.images !== undefined) images.follow(order.images);
    if (order.layers !== undefined) layers.follow(order.layers);
    if (order.failingData !== undefined) data.replaced.follow(order.failingData);
    if (order.servers !== undefined) servers.follow(order.servers);
    credential.follow(order);
    data.volumeProcess.trust(order);
    followVideo(order);
    followed = order.tasks;
    for (const part of [tcpRouter, publicPorts, containers, ingress.containers]) part.follow(order.endpoints ?? []);
    tasks.follow(followed, order.standby);
    tasks.setPatience(order.isLeaving ? patientDrainMsMax : drainMsMax);
    if (order.isCut) tasks.hurry();
    return;
  }

  if (order.kind === 'commandRoute') {
    ingress.containers.commands = order.address;
    return;
  }

  if (order.kind === 'webhookSecrets') return ingress.webhooks.onSecrets(order.secrets);
  if (order.kind === 'data') return data.follow(order);
  if (order.kind === 'input') {
    void tasks.read(order).then(() => send({ kind: 'command', id: order.id, hasRead: true }));
    return;
  }

  if (order.kind === 'resize') return tasks.resize(order);
  if (isJob(order)) return runJob(order);
  if (order.kind === 'left') jobs.cancel(order.id);
  if (order.kind !== 'command') return tasks.onClientEvent(order);

  const { id, app, kind } = order.task;
  const end = kind === 'build' ? undefined : clients.begin(app);
  const print = (chunk: Buffer, isError: boolean): void =>
    send({ kind: 'command', id, output: { bytes: chunk.toString('base64'), isError } });
  void tasks
    .run(order, print)
    .finally(end)
    .then((code) => send({ kind: 'command', id, code }));
}

/** Caches go before any write fails. */
function cleanUp(): void {
  const isDiskShort = spaceOf(folder).free < cacheReserveBytes;
  void machine.packageCaches.trim(isDiskShort);
  if (isDiskShort) images.buildCaches.clear();

  servicePorts.retain(tasks.apps);
  data.closeUnusedGates(tasks.apps);
}

/**
 * Graceful shutdown after the peer has exited. Open requests complete, then the instances stop. Workers serve no
 * requests and stop at once, because their replacements may start soon.
 */
function shutDownGracefully(): void {
  tasks.follow(followed.filter(servesRequests));
  olderPeerPort.close();
  publicPorts.follow([]);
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

setInterval(sendHeartbeat, heartbeatMs).unref();
setInterval(cleanUp, cleanUpMs).unref();
watchPeer(() => tasks.failRuns('its peer was suspended'));
process.on('message', (order, socket) => follow(order as PeerMessage, socket as Socket | undefined));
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
