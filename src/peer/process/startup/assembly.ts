import { resolve } from 'node:path';
import { assert, formatAddress, parseAddress } from '../../../foundation/base/index.ts';
import { type Fault, System } from '../../../foundation/component/index.ts';
import type { FileBudget } from '../../../foundation/world/real/index.ts';
import { effectiveSettings } from '../../../management/autopilot/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import { Figures } from '../../../redis/gateway/index.ts';
import { type CellPolicy, checkpointBytes, usualReplicas } from '../../../store/cell/index.ts';
import { EventualFigures } from '../../../store/router/index.ts';
import { ProgramFolder } from '../../folder/index.ts';
import { ChangeSpool } from '../changeLog/index.ts';
import { expectationMs } from '../core/limits.ts';
import { makeLog } from '../core/log.ts';
import { settingsIn } from '../core/optionSettings.ts';
import type { CheckedOptions } from '../core/options.ts';
import { machineRoot, type Root } from '../core/root.ts';
import { type EndReason, StartError, StartupStatus, sentence } from '../core/startupStatus.ts';
import type { PeerServices } from '../http/index.ts';
import { type HttpServer, ownNames, serveHttp } from '../httpServer/index.ts';
import { Monitor } from '../monitor/index.ts';
import { NetworkService } from '../network/index.ts';
import { repositoryFolderIn } from '../repository/index.ts';
import { AppRuntime } from '../runtime/index.ts';
import { PeerThreads } from '../threads/index.ts';
import { type Machine, openMachine } from './machine.ts';
import { redisPortAmong } from './redisPort.ts';
import { securedPeerAmong } from './securedContact.ts';
import { joinWarning, missingPeers } from './startupWait.ts';

interface Foundation extends Machine {
  readonly options: CheckedOptions;
  readonly startupStatus: StartupStatus;
  readonly seats: PeerThreads;
  readonly budget: FileBudget;
}

/** The running parts from which a `Peer` is made. */
export interface PeerParts extends Foundation {
  readonly figures: Figures;
  readonly eventual: EventualFigures;
  readonly runtime: AppRuntime;
  readonly monitor: Monitor;
  readonly system: System;
  readonly root: Root;
  readonly http: HttpServer | undefined;
  readonly network: NetworkService;
  readonly spool: ChangeSpool;
}

/** The members of `Peer` that are used during its start. */
interface StartingPeer {
  readonly ended: Promise<EndReason>;
  status(): Promise<StatusReport>;
  stop(): Promise<void>;
}

type CreatePeer<Peer> = (parts: PeerParts) => { readonly peer: Peer; readonly services: PeerServices };

/**
 * Opens the disk and the sockets and starts all peer threads in parallel: the first peer may wait for cells whose
 * members are on the others.
 */
export async function startPeer<Peer extends StartingPeer>(
  create: CreatePeer<Peer>,
  options: CheckedOptions,
  plan: readonly CheckedOptions[],
  budget: FileBudget,
  onProgress: ((text: string) => void) | undefined,
): Promise<Peer> {
  const log = makeLog(options.name);
  const { security, peerKey, platform } = await openMachine(options, budget, log);
  const progress = onProgress ?? (() => {});
  progress(`Peer ${platform.identity.name} has opened ${options.data} and listens at ${platform.address}.`);

  const startupStatus = new StartupStatus(progress, onProgress ?? ((text) => log.note('warn', 'start', () => text)));
  const own = parseAddress(platform.address);
  assert(own.ok, () => `${platform.address} is where this peer listens`);

  const join = [own.value, ...options.join];
  for (const { data } of plan) security?.share(data);

  const seats = new PeerThreads(
    plan.map((seat) => ({ ...seat, join, beginWith: undefined, new: false })),
    budget,
    progress,
  );
  void seats.failed.then((reason) => startupStatus.end({ kind: 'failed', reason: sentence(reason) }));

  try {
    return await assemble(create, { options, platform, security, peerKey, startupStatus, seats, budget });
  } catch (thrown) {
    await seats.stop();
    await platform.close();
    throw thrown;
  }
}

async function assemble<Peer extends StartingPeer>(create: CreatePeer<Peer>, foundation: Foundation): Promise<Peer> {
  const { options, platform, security, startupStatus, budget } = foundation;
  const runtime = new AppRuntime(options, security?.credential);
  const meters = metersOf(foundation, runtime);

  // Nothing is awaited between listening and `create`, so no request arrives before `services` exists.
  const http = await openHttp(foundation, () => services);
  const network = new NetworkService({
    platform,
    credential: security?.credential,
    peerKey: foundation.peerKey?.key,
    runner: runtime.runner?.sockets,
    serveHttp: http?.servePeer,
  });
  const system = systemOf(foundation);

  const spool = new ChangeSpool(resolve(repositoryFolderIn(options.data), 'changes'));
  const root = machineRoot(system, {
    platform,
    changeLog: spool.log,
    users: security?.directory,
    runner: runtime.runner,
    stores: runtime.stores,
    onPeers: (view, versions) => network.follow(view, versions),
    figures: meters.figures,
    eventual: meters.eventual,
    clientsMax: budget.clients,
    policy: policyOf(options),
    loopOptions: settingsIn(options),
    contacts: options.join.map(formatAddress),
    beginsTogether: options.beginWith !== undefined,
    isNew: options.new || options.listen.port === 0,
    holds: options.holds,
    isLevelHeld: () => programFolderOf(options).hasTrial,
    http: http?.address ?? '',
    zone: options.zone,
    host: options.host,
    joined: (isFounding) => {
      startupStatus.becomeJoined();
      if (!isFounding) return;
      const { address, identity } = platform;
      const how = security === undefined ? `Others join it with --join ${address}` : 'It has TLS and passwords';
      startupStatus.progress(`Peer ${identity.name} creates a new system. ${how}.`);
    },
    ready: () => startupStatus.becomeReady(),
    startupStatus: (reason, isFinal) => {
      if (isFinal || startupStatus.isOver) startupStatus.tell(reason, isFinal);
      else void adviceOn(foundation).then((advice) => startupStatus.report(advice ?? reason));
    },
    endReason: (endReason) => startupStatus.end(endReason),
  });

  const { peer, services } = create({ ...foundation, ...meters, runtime, system, root, http, network, spool });
  meters.monitor.start();
  // A peer that restarts without a majority never gets ready, and must report that.
  services.health.start(services);
  await untilReady(peer, foundation);
  await services.apps.untilKeyIsWritten();

  const advice = joinWarning(await peer.status(), options.join.map(formatAddress));
  if (advice !== undefined) startupStatus.progress(advice);
  void http?.load();
  startupStatus.isComplete = true;
  return peer;
}

function systemOf({ platform, startupStatus }: Foundation): System {
  return new System({
    scheduler: platform.scheduler,
    onFault: (fault) => platform.world.log.note('error', 'fault', () => describe(fault)),
    onHalt: (fault) => startupStatus.end({ kind: 'failed', reason: `A bug stopped this peer, at ${describe(fault)}` }),
  });
}

/** Returns undefined if the peer has no HTTP interface. */
async function openHttp(
  { options, platform, security, budget }: Foundation,
  services: () => PeerServices,
): Promise<HttpServer | undefined> {
  if (options.http === undefined) return undefined;

  const http = await serveHttp(
    options.http,
    platform.address,
    ownNames(options),
    services,
    security?.credential,
    budget.http,
  );
  if (!http.ok) throw new StartError(http.error);
  return http.value;
}

function metersOf(
  { options, platform }: Foundation,
  runtime: AppRuntime,
): Pick<PeerParts, 'figures' | 'eventual' | 'monitor'> {
  const figures = new Figures();
  // The folder of a peer without data must be empty after its stop.
  const folder = options.holds ? options.data : undefined;
  const monitor = new Monitor({ folder, figures, runtime, meter: platform.meter!, log: platform.world.log });
  return { figures, eventual: new EventualFigures(), monitor };
}

/** Says meanwhile which peers are missing. If the start fails, the peer is stopped. */
async function untilReady(peer: StartingPeer, foundation: Foundation): Promise<void> {
  const { startupStatus, seats } = foundation;
  const timer = setInterval(async () => {
    startupStatus.report(obstacleOf(foundation) ?? missingPeers(await peer.status()));
  }, expectationMs);
  try {
    await Promise.race([Promise.all([startupStatus.ready, seats.ready]), peer.ended.then(failOnEnd)]);
  } catch (thrown) {
    await peer.stop();
    throw thrown;
  } finally {
    clearInterval(timer);
  }
}

/** Why none of the contacts may have answered; undefined if nothing more is known. */
async function adviceOn(foundation: Foundation): Promise<string | undefined> {
  const { join } = foundation.options;
  const known = obstacleOf(foundation) ?? (await redisPortAmong(join));

  return known ?? (foundation.security ? undefined : securedPeerAmong(join));
}

/** Why other peers refuse this one; undefined if none has. */
function obstacleOf({ security, peerKey }: Foundation): string | undefined {
  return security?.credential.obstacle ?? peerKey?.key.obstacle;
}

/** The folder of a peer thread lies in that of its process. */
function programFolderOf({ name, data }: CheckedOptions): ProgramFolder {
  return new ProgramFolder(name.includes('/') ? `${data}/../..` : data);
}

function failOnEnd(endReason: EndReason): never {
  throw new StartError(endReason.kind === 'left' ? 'The peer left while it was starting.' : sentence(endReason.reason));
}

function describe({ path, event, error }: Fault): string {
  return `${path}, ${event}: ${error instanceof Error ? error.message : String(error)}`;
}

function policyOf(options: CheckedOptions): CellPolicy {
  const { memberDeadMs, scrubEveryMs } = effectiveSettings({}, settingsIn(options)).settings;
  const every = Number.isFinite(scrubEveryMs) ? scrubEveryMs : undefined;
  return { replicas: usualReplicas, reads: options.reads, memberDeadMs, checkpointBytes, scrubEveryMs: every };
}
