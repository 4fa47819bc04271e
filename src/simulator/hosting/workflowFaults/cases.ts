/** The part of the generic test that differs between the kinds of workflows. */
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { WorkflowKind } from '../../../management/httpApi/index.ts';
import { rehearsalNameOf } from '../../../peer/process/workflows/index.ts';
import { restoreFenceKey } from '../../../sdk/appSdk/core/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import {
  appName,
  databaseName,
  postgresMajor,
  previewName,
  shopPlan,
  storeName,
  storePlan,
  volumeName,
  volumePlan,
  wikiDataName,
  wikiName,
} from '../applications.ts';
import { savedAppName, savedKeys, savedPolicyText } from '../backups/savedSystemModel.ts';
import { deployShop, deployWiki, setBackupPolicy } from '../hostingRun.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { quietMsMax, storeWriteMs } from '../limits.ts';
import { Commands, type Outcome } from '../operators/commands.ts';
import { presentWrites } from '../points/partContent.ts';
import { cartKeyOf, cartStateOf, writesIn } from '../store/storeWrites.ts';

export type Effect = 'whole' | 'none' | 'partial';

export interface WorkflowCase {
  /** Runs the command that begins the workflow. */
  begin(commands: Commands): Promise<Outcome>;
  /** Inspects the data after the world has settled. */
  effect(): Effect;
}

export const kindsWithVolume: readonly WorkflowKind[] = ['restore-point', 'app-restore', 'update'];

/** Each deploys the applications that its workflow needs. */
export const workflowCases: Readonly<Record<WorkflowKind, (world: HostingWorld) => Promise<WorkflowCase>>> = {
  async 'store-restore'(world) {
    const atMs = await pastOfStore(world);
    const writes = (timeMs: number): readonly number[] => [...writesIn(storeName, world.history.stateAt(timeMs))];
    const saved = writes(atMs);
    const before = writes(Date.now());

    return {
      begin: (commands) => commands.restoreStore('store', atMs),
      effect() {
        const left = before.filter((write) => writes(Date.now()).includes(write));
        return effectOf(isDeepStrictEqual(left, saved), isDeepStrictEqual(left, before));
      },
    };
  },

  async 'component-restore'(world) {
    const atMs = await pastOfStore(world);
    const key = cartKeyOf(storeName);
    const saved = cartStateOf(world.history.stateAt(atMs).get(key));

    // Its instances go on changing it.
    let returns = 0;
    world.keys.watch(({ changes }) => {
      returns += changes.filter((change) => change.key === key && cartStateOf(change.value) === saved).length;
    });

    return {
      begin: (commands) => commands.restoreStore('component', atMs),
      effect: () => effectOf(returns === 1, returns === 0),
    };
  },

  async 'database-conversion'(world) {
    await setBackupPolicy(world);
    await deployWiki(world);
    const [first] = world.backups.readFolder(world.repository.snapshots.find(({ kind }) => kind === 'folder')!.id);

    return {
      begin: (commands) => commands.convert(),
      effect() {
        const database = world.database(wikiDataName);
        const isManaged = world.app(wikiName)!.releases.every(({ services }) => services[0]!.engine === 'postgres');
        const hasData = database !== undefined && world.ledger.lastOf(database.lineage)?.log[0] === first;

        return effectOf(isManaged && hasData, !isManaged && database === undefined);
      },
    };
  },

  async 'data-copy'(world) {
    await deployShop(world);
    const [first] = world.ledger.lastOf(world.database(databaseName)!.lineage)!.log;

    return {
      begin: (commands) => commands.deployPreview(shopPlan({ schema: 2, isFaulty: false }), 10 * quietMsMax),
      effect() {
        const { awaitsData, live } = world.app(previewName)!;
        const { lineage, restore } = world.database(`${previewName}.db`) ?? {};
        const hasData = lineage !== undefined && world.ledger.lastOf(lineage)?.log[0] === first;
        const isRestoring = restore !== undefined && restore.outcome === undefined;

        // Without its data the copy has never run, so nothing has seen its database.
        return effectOf(!awaitsData && hasData && live > 0, awaitsData === true && live === 0 && !isRestoring);
      },
    };
  },

  async 'restore-point'(world) {
    await deployShop(world, volumePlan({ image: 1 }));

    return {
      begin: (commands) => commands.takePoint(),
      effect() {
        const points = world.points(appName);
        const kept = world.volume(volumeName)!.points ?? [];
        const isWhole = points.length === 1 && points[0]!.uncovered.length === 0 && kept.length === 1;

        return effectOf(isWhole, points.length === 0 && kept.length === 0);
      },
    };
  },

  async 'app-restore'(world) {
    await deployShop(world, volumePlan({ image: 1 }));
    await new Commands(world, quietMsMax).deploy(volumePlan({ image: 2, migrates: true }));

    const kinds = ['folder', 'database', 'store'] as const;
    const hasMigration = (kind: (typeof kinds)[number]): boolean =>
      presentWrites(world, kind).some(({ author }) => author.task?.release === 2);

    return {
      begin: (commands) => commands.restoreApp({ kind: 'release' }),
      effect() {
        const kept = [world.app(appName)!.live === 2, ...kinds.map(hasMigration)];

        return effectOf(!kept.includes(true), !kept.includes(false));
      },
    };
  },

  async rehearsal(world) {
    await deployShop(world);

    return {
      begin: (commands) => commands.rehearse(shopPlan({ schema: 2, isFaulty: false })),
      effect() {
        const hasPassed = world.endedWorkflows().some(({ messages }) => messages?.at(-1)?.includes('has passed'));
        const isUntouched = world.app(appName)!.releases.length === 1 && !hasRehearsalLeft(world);

        return isUntouched ? effectOf(hasPassed, !hasPassed) : 'partial';
      },
    };
  },

  async update(world) {
    await deployShop(world, volumePlan({ image: 1, migrates: true }));
    await new Commands(world, quietMsMax).findUpdate();

    // The cancelled rehearsal has asked for a point.
    await pause(storeWriteMs);
    await world.until(() => world.workflows().length === 0);

    const kinds = ['folder', 'database', 'store'] as const;
    const hasMigration = (kind: (typeof kinds)[number]): boolean =>
      presentWrites(world, kind).some(({ author }) => author.task?.release === 2);

    return {
      begin: (commands) => commands.applyUpdate(),
      effect() {
        const kept = [world.app(appName)!.live === 2, ...kinds.map(hasMigration)];

        return effectOf(!kept.includes(false), !kept.includes(true));
      },
    };
  },

  async 'database-upgrade'(world) {
    await deployShop(world);
    const plan = shopPlan({ schema: 1, isFaulty: false });
    const later = { postgres: { version: postgresMajor + 1 } };
    const services = plan.services.map((service) => (service.engine ? { ...service, ...later } : service));
    const formerLineage = world.database(databaseName)!.lineage;

    return {
      begin: (commands) => commands.rehearse({ ...plan, services }, true),
      effect() {
        const { major, lineage } = world.database(databaseName)!;
        const { live, releases } = world.app(appName)!;
        const { log } = world.ledger.lastOf(lineage)!;

        // After the last point only the system's own sessions commit.
        const former = world.ledger.lastOf(formerLineage)!.log;
        const acknowledged = former.slice(0, former.findLastIndex((entry) => world.ledger.marks.has(entry)) + 1);
        if (hasRehearsalLeft(world) || !acknowledged.every((entry, i) => log[i] === entry)) return 'partial';

        return effectOf(major > postgresMajor && live === 2, major === postgresMajor && releases.length === 1);
      },
    };
  },

  async recovery(world) {
    await world.until(() => world.consensus.isAvailable);

    return {
      begin: (commands) => commands.recover(),
      effect() {
        // The fence of a former owner may arrive late. It expires.
        const keys = [...world.history.stateAt(Date.now()).keys()].filter((key) => key !== restoreFenceKey).sort();
        const app = world.app(savedAppName);
        const policy = world.records.read(systemRecords.policy);
        const isWhole = isDeepStrictEqual(keys, savedKeys) && app?.isStopped === false;

        return effectOf(
          isWhole && policy?.text === savedPolicyText,
          keys.length === 0 && app === undefined && policy === undefined,
        );
      },
    };
  },
};

/** Returns a time before and after which the instances have changed keys and the component. */
async function pastOfStore(world: HostingWorld): Promise<number> {
  await deployShop(world, storePlan());
  const state = (): string | undefined => cartStateOf(world.history.stateAt(Date.now()).get(cartKeyOf(storeName)));

  await world.until(() => state() !== undefined && world.stage.ready(appName, 'web') > 1);
  const atMs = Date.now();
  await pause(1);

  const saved = cartStateOf(world.history.stateAt(atMs).get(cartKeyOf(storeName)));
  await pause(storeWriteMs);
  await world.until(() => state() !== saved);

  return atMs;
}

/** The data of its copy goes with the next sweeps. */
function hasRehearsalLeft(world: HostingWorld): boolean {
  return world.endedWorkflows().some(({ id }) => world.app(rehearsalNameOf(id)) !== undefined);
}

function effectOf(isWhole: boolean, isNone: boolean): Effect {
  if (isWhole === isNone) return 'partial';

  return isWhole ? 'whole' : 'none';
}
