import { setTimeout as pause } from 'node:timers/promises';
import { isRollingOut, isSettling, releaseOf, releaseOfService } from '../../apps/hosting/index.ts';
import { assert, type Random } from '../../foundation/base/index.ts';
import type { TraceFilter } from '../../foundation/world/simulated/index.ts';
import { isUnderWay } from '../../management/httpApi/index.ts';
import { hasBase } from '../../peer/process/repository/index.ts';
import { systemRecords } from '../../store/records/index.ts';
import { appName, databaseName, faultyCommand, shopPlan, volumePlan, wikiDataName } from './applications.ts';
import { Checks } from './checks/checks.ts';
import { injectFaults } from './faults.ts';
import { HostingWorld } from './hostingWorld.ts';
import {
  chaosMs,
  clockSkewMs,
  failingPushes,
  failingSeedStride,
  plainSeedStride,
  quietMsMax,
  revertMsMax,
  sleepAfterMs,
  slowMsMax,
  volumeSeedStride,
} from './limits.ts';
import { Commands, type Outcome } from './operators/commands.ts';
import { type CommandName, commandNames, commandPairs, Operators } from './operators/operators.ts';
import { keepOrdering, sendRequest } from './operators/visitors.ts';

export interface HostingReport {
  /** One sentence each, which begins with the name of its invariant. */
  readonly violations: readonly string[];
  /** The same for the cases that the manual names as limits of an invariant. */
  readonly limits: readonly string[];
  /** The pairs of commands that were in progress at the same time. */
  readonly overlaps: readonly string[];
  /** The same seed always gives the same hash. */
  readonly traceHash: string;
  readonly trace: readonly string[];
}

export interface SeedOptions {
  readonly trace?: TraceFilter | undefined;
  /** The only commands of the operators. Missing: the seed chooses them. */
  readonly commands?: readonly CommandName[] | undefined;
  /** Whether `shop` has a volume. Missing: the seed chooses that, unless `commands` is given. */
  readonly hasVolume?: boolean | undefined;
}

/** A prime above the number of commands. So a few consecutive seeds already differ in both of their first commands. */
const pairStride = 101;

/** These need `wiki` or a copy of a volume, which a world with a volume lacks. */
const withoutVolume: readonly CommandName[] = ['convert', 'restore-folder', 'preview'];
/** These need a repository. */
const withBackups: readonly CommandName[] = ['convert', 'restore-folder', 'back-up'];
/** A seed with a volume always has these, and more deployments than others. */
const withVolume: readonly CommandName[] = ['deploy', 'deploy', 'deploy', 'point', 'restore-app', 'session', 'run-job'];

/** Returns the commands with which the operators of a seed begin together. Consecutive seeds have all pairs. */
export function firstCommandsOf(seed: number): readonly CommandName[] {
  return commandPairs[(seed * pairStride) % commandPairs.length]!;
}

/** Runs one seed: a first deployment, then faults and commands, then a quiet phase. */
export async function runHostingSeed(seed: number, options: SeedOptions = {}): Promise<HostingReport> {
  const { trace, commands } = options;
  const world = new HostingWorld(seed, trace);
  const { random, log, stage } = world;
  const checks = new Checks(world);

  // With few kinds of commands, a seed repeats and overlaps each of them often. An upgrade would double its time.
  const pair = commands ? [random.pick(commands), random.pick(commands)] : firstCommandsOf(seed);
  const isPlain = commands !== undefined || pair.some((name) => withoutVolume.includes(name));
  const hasVolume = options.hasVolume ?? (!isPlain && seed % volumeSeedStride === 0);
  const first = pair.map((name) => (hasVolume && withoutVolume.includes(name) ? 'deploy' : name));
  const allowed = commands ?? [...first, ...furtherCommands(random, hasVolume)];
  if (hasVolume) addVolume(world);
  world.hasBackups = seed % plainSeedStride !== 0 || allowed.some((name) => withBackups.includes(name));

  const maySleep = !hasVolume && allowed.includes('visit') && seed % 2 === 1;
  const operators = new Operators(world, checks, maySleep);

  await world.run(async () => {
    const needsWiki = allowed.includes('convert') || allowed.includes('restore-folder');
    const plan = shopPlan({ schema: 1, isFaulty: false, scales: allowed.includes('visit'), maySleep });
    await Promise.all([deployShop(world, hasVolume ? volumePlan({ image: 1 }) : plan), needsWiki && deployWiki(world)]);
    checks.serving.start();
    if (hasVolume) void keepOrdering(world);

    const endMs = performance.now() + chaosMs;
    await Promise.all([operators.work(first, allowed, endMs), injectFaults(world, endMs)]);

    await startShop(world, checks);
    if (hasVolume && seed % (volumeSeedStride * failingSeedStride) === 0) await pushFailures(world, checks);
    if (hasVolume) await fixShop(world, checks);
    await endUpgrade(world);
    if (maySleep) setInterval(() => void sendRequest(world, { client: 'monitor', url: '/' }), sleepAfterMs / 2);
    await checks.settle();
  });

  return {
    violations: [...log.violations, ...stage.violations],
    limits: [...log.limits],
    overlaps: [...operators.overlaps],
    traceHash: log.trace.hash,
    trace: log.trace.lines(),
  };
}

function furtherCommands(random: Random, hasVolume: boolean): readonly CommandName[] {
  const further = commandNames.filter((name) => name !== 'upgrade' && !(hasVolume && withoutVolume.includes(name)));
  if (!hasVolume) return random.shuffle(further).slice(0, random.below(further.length));

  return [...withVolume, ...random.shuffle(further).slice(0, random.below(withVolume.length))];
}

/** Lets the machines mount volumes, and sets their clocks apart. Call it before the run. */
export function addVolume(world: HostingWorld): void {
  const { machines, random, clocks } = world;
  world.hasVolume = true;

  for (const [i, { name }] of random.shuffle(machines).entries()) clocks.offsetsMs.set(name, (i - 1) * clockSkewMs);
}

export async function setBackupPolicy(world: HostingWorld): Promise<void> {
  const policy = 'backup: { folder: /backups, repository: /repository, every: 1m, keep: 2 }';

  requireDone(await new Commands(world, quietMsMax).setPolicy(policy));
}

/** Resolves when the application serves, and its store and database have a backup. */
export async function deployShop(world: HostingWorld, plan = shopPlan({ schema: 1, isFaulty: false })): Promise<void> {
  const commands = new Commands(world, quietMsMax);
  if (world.hasBackups) await setBackupPolicy(world);
  requireDone(await commands.setSecret('info'));
  requireDone(await commands.deploy(plan));
  if (!world.hasBackups) return;

  const database = world.database(databaseName);
  const hasBackups = await world.until(
    () =>
      hasBase(world.records.read(systemRecords.repository)) &&
      (!database || world.backups.beganMsOf(database.lineage) !== undefined),
  );
  assert(hasBackups, 'the store or the database has no backup without a fault');
}

/** Resolves when its container runs, and its folder has a backup. */
export async function deployWiki(world: HostingWorld): Promise<void> {
  requireDone(await new Commands(world, quietMsMax).deployWiki());

  const hasBackup = await world.until(() => world.repository.snapshots.some(({ name }) => name === wikiDataName));
  assert(hasBackup, 'the folder has no backup without a fault');
}

function requireDone(outcome: Outcome): void {
  assert(outcome.kind === 'done', () => `a command has failed without a fault: ${JSON.stringify(outcome)}`);
}

/** Ends the stops that no workflow ends. A stopped application does not continue its rollout. */
async function startShop(world: HostingWorld, checks: Checks): Promise<void> {
  world.isQuiet = true;
  await world.until(() => world.consensus.isAvailable);

  // A slow request may still stop it.
  await pause(slowMsMax);
  await world.until(() => world.workflows().length === 0);

  for (let attempts = 0; attempts < 3 && world.app(appName)?.isStopped; attempts++)
    await checks.starts.allow('start', () => new Commands(world, quietMsMax).change('start'));
}

/** Deploys a crashing release again and again, as CI may. */
export async function pushFailures(world: HostingWorld, checks: Checks): Promise<void> {
  const plan = volumePlan({ image: 1_000, faulty: 'web' });

  for (let pushes = 0; pushes < failingPushes; pushes++)
    await checks.starts.allow('deploy', () => new Commands(world, quietMsMax).deploy(plan));
}

/** A faulty release stays if its data does, or if the operator has restored its point. The operator then deploys a fix. */
async function fixShop(world: HostingWorld, checks: Checks): Promise<void> {
  const app = () => world.app(appName)!;
  if (!(await world.until(() => !isRollingOut(app()) && !isSettling(app())))) return;

  const isFaulty = ({ name }: { readonly name: string }): boolean =>
    releaseOf(app(), releaseOfService(app(), app().live, name))!.services.some(
      (one) => one.name === name && one.command === faultyCommand,
    );
  if (!releaseOf(app(), app().live)!.services.some(isFaulty)) return;

  await checks.starts.allow('deploy', () => new Commands(world, quietMsMax).deploy(volumePlan({ image: 0 })));
}

/** An upgrade waits for a rollout that keeps failing. The operator then cancels it. */
async function endUpgrade(world: HostingWorld): Promise<void> {
  const hasEnded = (): boolean => world.upgrade() === undefined || !isUnderWay(world.upgrade()!);
  if (await world.until(hasEnded)) return;

  await new Commands(world, quietMsMax).cancelUpgrade(world.upgrade()!.id);
  if (!(await world.until(hasEnded, revertMsMax))) world.log.violate('OPS-6: a cancelled upgrade has not ended');
}
