/** The situations in which the undo has failed users. Few seeds meet them, so each is staged. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import * as pointQuotas from '../../apps/hosting/points/pointQuotas.ts';
import * as releaseBasis from '../../peer/process/hosting/releaseBasis.ts';
import { appName, shopPlan, volumeName, volumePlan } from './applications.ts';
import { Checks } from './checks/checks.ts';
import { addVolume, deployShop, pushFailures } from './hostingRun.ts';
import { HostingWorld } from './hostingWorld.ts';
import { baseUploadMsMax, faultMsMax, fullDiskBytes, quietMsMax } from './limits.ts';
import { Commands } from './operators/commands.ts';

const done = { kind: 'done' };
const firstPoint = { kind: 'point', number: 1 };

afterEach(() => vi.restoreAllMocks());

/** Runs `body` after the first deployment, and expects that all invariants but `broken` hold. */
async function stage({ hasVolume = false, hasBackups = true, broken = [] }, body) {
  const world = new HostingWorld(1);
  const checks = new Checks(world);
  world.hasBackups = hasBackups;
  if (hasVolume) addVolume(world);

  const result = await world.run(async () => {
    await deployShop(world, hasVolume ? volumePlan({ image: 1 }) : undefined);
    const outcome = await body({ world, checks, operator: () => new Commands(world, quietMsMax) });

    world.isQuiet = true;
    await checks.settle();
    return outcome;
  });

  expect([...world.log.violations].map((text) => text.split(':')[0])).toEqual(broken);
  return result;
}

test('without backups, a migration is taken back, and so is that restore', async () => {
  const outcomes = await stage({ hasBackups: false }, async ({ operator }) => [
    await operator().deploy(shopPlan({ schema: 2, isFaulty: false })),
    await operator().restoreApp({ kind: 'release' }),
    await operator().restoreApp({ kind: 'point', number: 2 }),
    await operator().restoreApp({ kind: 'time', atMs: Date.now() - 100 }),
  ]);

  expect(outcomes).toEqual([done, done, done, done]);
});

async function migrateAfterRestore({ world, operator }) {
  await operator().takePoint();
  world.backups.uploadMs = baseUploadMsMax;
  await operator().restoreApp(firstPoint);

  return operator().deploy(shopPlan({ schema: 2, isFaulty: false }));
}

test('a migration right after a restore has its point, also if backups are slow', async () => {
  expect(await stage({}, migrateAfterRestore)).toEqual(done);
});

test('POINT-6 catches a release that does not wait for its point', async () => {
  vi.spyOn(releaseBasis, 'pointRulesOf').mockReturnValue({ allowsPoints: true });

  await stage({ broken: ['POINT-6'] }, migrateAfterRestore);
});

test('POINT-5 catches a point that pushes the undo of a restore out', async () => {
  await stage({ hasBackups: false, broken: ['POINT-5'] }, async ({ operator }) => {
    await operator().takePoint();
    await operator().restoreApp(firstPoint);

    const { withPoint } = pointQuotas;
    vi.spyOn(pointQuotas, 'withPoint').mockImplementation((all, ...rest) => withPoint({ ...all, points: [] }, ...rest));
    await operator().takePoint();
  });
});

test('failing deployments do not push out the undo of a restore', async () => {
  await stage({ hasVolume: true }, async ({ world, checks, operator }) => {
    await operator().takePoint();
    await operator().restoreApp(firstPoint);
    await pushFailures(world, checks);
  });
});

test('a disk that fills during a restore takes no point away', async () => {
  await stage({ hasVolume: true }, async ({ world, operator }) => {
    await operator().takePoint();
    await pause(faultMsMax);

    const restored = operator().restoreApp(firstPoint);
    await world.until(() => world.points(appName).length === 2);
    await pause(1_000);

    const { space } = world.machines.find(({ name }) => name === world.volume(volumeName).primary);
    space.fill(fullDiskBytes.at(-1));
    await pause(faultMsMax);
    space.free();
    await restored;
  });
});
