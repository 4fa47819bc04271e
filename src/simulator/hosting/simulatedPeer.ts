import { devNull } from 'node:os';
import { AssertionError } from '../../foundation/base/index.ts';
import { System } from '../../foundation/component/index.ts';
import type { World } from '../../foundation/world/index.ts';
import { Recovery } from '../../peer/process/backupRounds/index.ts';
import { type LifecycleListener, startRoot } from '../../peer/process/core/root.ts';
import { HostedData } from '../../peer/process/data/index.ts';
import { HostedApps } from '../../peer/process/hosting/index.ts';
import { LongOperations } from '../../peer/process/longOperations/index.ts';
import { Drain, DrainLock } from '../../peer/process/maintenance/index.ts';
import { MaintenanceTerm, SystemPolicy } from '../../peer/process/records/index.ts';
import { AppRuntime } from '../../peer/process/runtime/index.ts';
import type { VirtualProcess } from '../../sdk/virtualTime/index.ts';
import { RepositoryModel } from './backups/repositoryModel.ts';
import { savedSystem } from './backups/savedSystemModel.ts';
import { StoreBackupsModel } from './backups/storeBackupsModel.ts';
import { observeHosting } from './drainSnapshot.ts';
import type { Surroundings } from './machine.ts';
import { ModelPeer } from './modelPeer.ts';
import type { RunLog } from './runLog.ts';
import type { RunnerModel } from './runner/runnerModel.ts';
import type { Caller } from './store/storeModel.ts';

/** The real services behind the HTTP API of a peer. */
export interface SimulatedPeer {
  readonly apps: HostedApps;
  readonly data: HostedData;
  readonly operations: LongOperations;
  readonly policy: SystemPolicy;
  readonly repository: RepositoryModel;
  readonly drain: Drain;
  /** Hands over its work without any check, as before a stop. */
  setDrained(isDrained: boolean): void;
}

const ignore = (): void => undefined;
const noListener: LifecycleListener = { joined: ignore, ready: ignore, startupStatus: ignore, endReason: ignore };

/** Builds, certificates and DNS need a real runner. So the commands of operators get a runtime without one. */
const withoutRunner: ConstructorParameters<typeof AppRuntime>[0] = {
  data: devNull,
  hosts: false,
  ingress: [],
  trustedProxies: [],
  listen: { host: '', port: 0 },
  advertise: undefined,
};

/** Must be called in the process of the caller. */
export function startSimulatedPeer(caller: Caller, backend: Surroundings, runner: RunnerModel): SimulatedPeer {
  const { log } = backend;
  const { name } = caller.node;
  const world = worldOf(caller.process, log);
  const root = startRoot(systemOf(caller.process, log), world, noListener, (context) =>
    context.create(ModelPeer, { world, caller, backend, runner }),
  );

  const runtime = new AppRuntime(withoutRunner, undefined);
  const policy = new SystemPolicy(root, name, {});
  const { seal } = runtime;
  const repository = new RepositoryModel(
    { records: root.records, seal, folder: devNull, systemId: () => 'simulated' },
    backend.backups,
  );
  const network = { pathTo: () => undefined, jitterMsTo: () => 0 };

  const data = new HostedData(
    { name, root, runtime: { runner, deployKey: 'simulated' }, policy, repository, network },
    Promise.resolve(),
  );
  const apps = new HostedApps(runtime, root, new MaintenanceTerm(root, name), world.log, data);

  const backups = new StoreBackupsModel(backend, caller);
  const recovery = recoveryPartsOf({ records: root.records, seal, repository }, policy);
  const operations = new LongOperations({ peer: name, root, apps, data, seal, backups, runner, recovery });
  operations.workflows.start();

  const setDrained = (isDrained: boolean): void => {
    root.send(() => root.apps.setDrained({ isDrained }));
    data.setLeaving(isDrained);
  };

  const lock = new DrainLock(root.records, name);
  const drain = new Drain({
    name,
    lock,
    setDrained,
    observe: () => observeHosting(apps, operations),
    commands: () => [],
  });

  return { apps, data, operations, policy, repository, drain, setDrained };
}

function recoveryPartsOf(
  init: Omit<ConstructorParameters<typeof Recovery>[0], 'scratch' | 'signal'>,
  policy: SystemPolicy,
): ConstructorParameters<typeof LongOperations>[0]['recovery'] {
  const withVideo = (): never => {
    throw new AssertionError('the saved system has no video');
  };

  return {
    policy,
    streams: { restore: withVideo },
    security: undefined,
    recovery: new Recovery({ ...init, scratch: { use: withVideo }, signal: new AbortController().signal }),
    openSource: async () => savedSystem,
  };
}

function systemOf({ name, scheduler, after }: VirtualProcess, log: RunLog): System {
  return new System({
    scheduler: { nowMs: () => scheduler.elapsedMs, wake: (run) => void after(0, run), after },
    onFault: ({ path, error }) => log.violate(`bug: ${path} on ${name} has thrown ${String(error)}`),
  });
}

function worldOf({ name, scheduler, random, after }: VirtualProcess, log: RunLog): World {
  return {
    clock: { wallMs: () => scheduler.nowMs, monotonicMs: () => scheduler.elapsedMs },
    timer: { after: (delayMs, notify) => ({ cancel: after(delayMs, () => notify.tell()) }) },
    entropy: random,
    log: { note: (_level, topic, text) => log.note(name, topic, text()) },
    get storage(): never {
      throw new AssertionError('hosting stores nothing in the journal of its peer');
    },
  };
}
