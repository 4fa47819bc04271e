import { assert } from '../../foundation/base/index.ts';
import type { TraceFilter } from '../../foundation/world/simulated/index.ts';
import { Checks } from './checks.ts';
import { Commands } from './commands.ts';
import { injectFaults } from './faults.ts';
import { HostingWorld } from './hostingWorld.ts';
import { chaosMs, quietMsMax } from './limits.ts';
import { commandNames, Operators } from './operators.ts';

export interface HostingReport {
  /** One sentence each, which begins with the name of its invariant. */
  readonly violations: readonly string[];
  /** The pairs of commands that were in progress at the same time. */
  readonly overlaps: readonly string[];
  /** The same seed always gives the same hash. */
  readonly traceHash: string;
  readonly trace: readonly string[];
}

/** Runs one seed: a first deployment, then faults and commands, then a quiet phase. */
export async function runHostingSeed(seed: number, filter?: TraceFilter): Promise<HostingReport> {
  const world = new HostingWorld(seed, filter);
  const { random, log, stage } = world;
  const checks = new Checks(world);
  const operators = new Operators(world, checks);

  await world.run(async () => {
    await deployFirst(world);

    // With few kinds of commands, a seed repeats and overlaps each of them often.
    const allowed = random.shuffle(commandNames).slice(0, random.between(2, commandNames.length));
    const endMs = performance.now() + chaosMs;
    await Promise.all([operators.work(allowed, endMs), injectFaults(world, endMs)]);

    await settle(world, checks);
    checks.checkDiscardedMigrations();
  });

  return {
    violations: [...log.violations, ...stage.violations],
    overlaps: [...operators.overlaps],
    traceHash: log.trace.hash,
    trace: log.trace.lines(),
  };
}

/** Resolves when the application serves, and its database has a backup. */
export async function deployFirst(world: HostingWorld): Promise<void> {
  const commands = new Commands(world, quietMsMax);
  const outcomes = [
    await commands.setPolicy('backup: { folder: /backups, keep: 7 }'),
    await commands.setSecret('info'),
    await commands.deploy({ schema: 1, isFaulty: false }),
  ];
  assert(
    outcomes.every(({ kind }) => kind === 'done'),
    () => `the first deployment has failed without a fault: ${JSON.stringify(outcomes)}`,
  );

  const hasBackup = await world.until(() => world.backups.beganMsOf(world.database!.lineage) !== undefined);
  assert(hasBackup, 'the database has no backup without a fault');
}

async function settle(world: HostingWorld, checks: Checks): Promise<void> {
  const { log, ledger } = world;
  const isSettled = (): boolean => checks.unfinished().length === 0;

  // A stopped application does not continue its rollout.
  await world.until(() => world.consensus.isAvailable);
  for (let attempts = 0; attempts < 3 && world.app?.isStopped; attempts++)
    await checks.allowStart(() => new Commands(world, quietMsMax).change('start'));

  if (!(await world.until(isSettled))) for (const problem of checks.unfinished()) log.violate(problem);

  const before = ledger.acknowledgedCount;
  if (!(await world.until(() => ledger.acknowledgedCount > before))) log.violate('OPS-7: the database commits nothing');
}
