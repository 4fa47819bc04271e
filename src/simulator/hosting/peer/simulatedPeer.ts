import { devNull } from 'node:os';
import { join } from 'node:path';
import type { AppPlan } from '../../../apps/hosting/index.ts';
import { AssertionError, success } from '../../../foundation/base/index.ts';
import { System } from '../../../foundation/component/index.ts';
import type { World } from '../../../foundation/world/index.ts';
import { effectiveSettings } from '../../../management/autopilot/index.ts';
import { RepositoryService } from '../../../peer/process/backupRounds/index.ts';
import { ChangeSpool } from '../../../peer/process/changeLog/index.ts';
import { type LifecycleListener, startRoot } from '../../../peer/process/core/root.ts';
import { HostedData } from '../../../peer/process/data/index.ts';
import { HostedApps } from '../../../peer/process/hosting/index.ts';
import { LongOperations } from '../../../peer/process/longOperations/index.ts';
import { Maintenance, type ProgramHost } from '../../../peer/process/maintenance/index.ts';
import { MaintenanceTerm, SystemPolicy } from '../../../peer/process/records/index.ts';
import { repositoryFolderIn } from '../../../peer/process/repository/index.ts';
import { AppRuntime } from '../../../peer/process/runtime/index.ts';
import type { VirtualProcess } from '../../../sdk/virtualTime/index.ts';
import { withPulledImage } from '../applications.ts';
import { savedSystem } from '../backups/savedSystemModel.ts';
import { policyMs, systemId } from '../limits.ts';
import type { Machine, Surroundings } from '../machine.ts';
import type { RunLog } from '../runLog.ts';
import type { RunnerModel } from '../runner/runnerModel.ts';
import { ModelPeer } from './modelPeer.ts';
import { peerFetchOf, statusOf } from './peerRequests.ts';
import { healthOf, installPackage } from './programModel.ts';

/** The real services behind the HTTP API of a peer. */
export interface SimulatedPeer {
  readonly apps: HostedApps;
  readonly data: HostedData;
  readonly operations: LongOperations;
  readonly policy: SystemPolicy;
  readonly backups: RepositoryService;
  readonly maintenance: Maintenance;
  readonly ingress: RunnerModel['ingress'];
  readonly programs: RunnerModel['shop'];
  /** Hands over its work without any check, as before a stop. */
  setDrained(isDrained: boolean): void;
}

export interface SimulatedPeerInit {
  readonly machine: Machine;
  readonly process: VirtualProcess;
  readonly program: ProgramHost;
  readonly runner: RunnerModel;
  readonly world: Surroundings;
}

const ignore = (): void => undefined;
const noListener: LifecycleListener = { joined: ignore, ready: ignore, startupStatus: ignore, endReason: ignore };

/** Builds, certificates and DNS need a real runner. So the commands of operators get a runtime without one. */
const withoutRunner: ConstructorParameters<typeof AppRuntime>[0] = {
  data: devNull,
  hosts: false,
  ingress: [],
  trustedProxies: [],
  publicAddresses: [],
  listen: { host: '', port: 0 },
  advertise: undefined,
};

const fromSavedSystem = { streams: { restore: withVideo }, security: undefined, openSource: async () => savedSystem };

function entryOf({ machine, world }: SimulatedPeerInit) {
  return { status: async () => statusOf(machine, world), fetch: peerFetchOf(machine, world), onWait: ignore };
}

function updateSourcesOf(policy: SystemPolicy) {
  return {
    pullImages: async (_name: string, { services }: Pick<AppPlan, 'services'>) =>
      success(services.map(withPulledImage)),
    settings: () => effectiveSettings(policy.lastValues ?? {}, {}).settings,
  };
}

/** Must be called in the process of the peer. */
export function startSimulatedPeer(init: SimulatedPeerInit): SimulatedPeer {
  const { machine, process, program, runner, world: backend } = init;
  const { name } = machine;
  const world = worldOf(process, backend);
  const root = startRoot(systemOf(process, backend.log), world, noListener, (context) =>
    context.create(ModelPeer, { world, caller: { node: machine, process }, backend, runner }),
  );

  const runtime = new AppRuntime(withoutRunner, undefined);
  const { seal } = runtime;
  const policy = new SystemPolicy(root, name, {});
  setInterval(() => void policy.read(policyMs), policyMs);

  const manager = new MaintenanceTerm(root, name);
  const entry = entryOf(init);
  const backups = startBackups(init, { root, seal, policy, manager, entry, log: world.log });
  const { repository, recovery, storeBackups, localStores } = backups;

  const network = { pathTo: () => undefined, jitterMsTo: () => 0 };
  const data = new HostedData(
    { name, root, runtime: { runner, deployKey: systemId }, policy, repository, network },
    Promise.resolve(),
  );
  const apps = new HostedApps(runtime, root, manager, world.log, data);

  const operations = new LongOperations({
    peer: name,
    root,
    apps,
    data,
    seal,
    backups: storeBackups,
    localStores,
    runner,
    recovery: { policy, recovery, ...fromSavedSystem },
    updates: { ...entry, runner, ...updateSourcesOf(policy) },
  });
  operations.start(manager);
  runner.beginGuardWork = (app) => operations.guardWork.begin(app);

  const setDrained = (isDrained: boolean): void => {
    machine.isDrained = isDrained;
    root.send(() => root.apps.setDrained({ isDrained }));
    data.setLeaving(isDrained);
  };

  const health = healthOf(apps, operations, program.running);
  const maintenance = new Maintenance(
    { root, apps, health, status: { get: entry.status }, fetch: entry.fetch },
    { name, data: machine.directory, log: world.log, install: installPackage, setDrained },
  );
  void maintenance.followUpgrades(program);

  return {
    apps,
    data,
    operations,
    policy,
    backups,
    maintenance,
    ingress: runner.ingress,
    programs: runner.shop,
    setDrained,
  };
}

type BackupsInit = ConstructorParameters<typeof RepositoryService>[0];

function startBackups(
  { machine, world, runner }: SimulatedPeerInit,
  parts: Pick<BackupsInit, 'root' | 'seal' | 'policy' | 'manager' | 'entry' | 'log'>,
): RepositoryService {
  const folder = repositoryFolderIn(machine.directory);
  const spool = new ChangeSpool(join(folder, 'changes'));
  world.keys.changes.connect(machine, spool.log);

  return new RepositoryService({
    ...parts,
    peer: machine.name,
    records: parts.root.records,
    folder,
    spool,
    systemId: () => systemId,
    open: (_access, { signal }) => world.repository.open(signal),
    authority: () => undefined,
    hasStores: () => runner.data.hasStores,
    storedVideos: () => [],
    savedImages: () => [],
  });
}

function withVideo(): never {
  throw new AssertionError('the saved system has no video');
}

function systemOf({ name, scheduler, after }: VirtualProcess, log: RunLog): System {
  return new System({
    scheduler: { nowMs: () => scheduler.elapsedMs, wake: (run) => void after(0, run), after },
    onFault: ({ path, error }) => log.violate(`bug: ${path} on ${name} has thrown ${String(error)}`),
  });
}

function worldOf({ name, scheduler, random, after }: VirtualProcess, { log, clocks }: Surroundings): World {
  return {
    clock: { wallMs: () => clocks.wallMsOf(name), monotonicMs: () => scheduler.elapsedMs },
    timer: { after: (delayMs, notify) => ({ cancel: after(delayMs, () => notify.tell()) }) },
    entropy: random,
    log: { note: (_level, topic, text) => log.note(name, topic, text()) },
    get storage(): never {
      throw new AssertionError('hosting stores nothing in the journal of its peer');
    },
  };
}
