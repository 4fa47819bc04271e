import { isRestoring, isRollingOut, isSettling, releaseOf, wantedOf } from '../../../apps/hosting/index.ts';
import {
  appName,
  appNames,
  databaseName,
  faultyCommand,
  previewName,
  volumeName,
  wikiDataName,
} from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { DataChecks } from './dataChecks.ts';
import { PointChecks } from './pointChecks.ts';
import { watchRecord } from './recordChanges.ts';
import { ServingCheck } from './servingCheck.ts';
import { StartCommands } from './startCommands.ts';
import { checkStops } from './stopChecks.ts';
import { StoreChecks } from './storeChecks.ts';
import { UndoChecks } from './undoChecks.ts';
import { checkUpgrades } from './upgradeChecks.ts';
import { checkWorkflows } from './workflowChecks.ts';

/** All checks of a run. Most of them follow each write to the records and the keys. */
export class Checks {
  readonly starts = new StartCommands();
  readonly data: DataChecks;
  readonly serving: ServingCheck;
  readonly #points: PointChecks;
  readonly #undo: UndoChecks;
  readonly #world: HostingWorld;
  /** The releases of `shop` that became live while its service was paused, so that no instance has tested them. */
  readonly #untested = new Set<number>();

  constructor(world: HostingWorld) {
    this.#world = world;
    this.data = new DataChecks(world);
    this.serving = new ServingCheck(world);
    this.#points = new PointChecks(world);
    this.#undo = new UndoChecks(world);

    watchRecord(
      world,
      () => world.app(appName),
      (before, after) => {
        if (after?.paused?.length && after.live !== before?.live) this.#untested.add(after.live);
      },
    );

    checkWorkflows(world);
    checkUpgrades(world);
    checkStops(world, this.starts);
    new StoreChecks(world, this.starts);
  }

  /** Lets time pass until all operations have ended and all applications serve. Call it after the last fault. */
  async settle(): Promise<void> {
    const world = this.#world;
    const { log, ledger } = world;
    if (!(await world.until(() => this.#problems().length === 0)))
      for (const text of this.#problems()) log.violate(text);

    for (const name of [databaseName, wikiDataName].filter((one) => world.database(one))) {
      const last = () => ledger.lastOf(world.database(name)!.lineage);
      const before = last();
      if (!(await world.until(() => last() !== before))) log.violate(`OPS-7: ${name} commits nothing`);
    }

    this.data.checkReplaced();
    this.#points.checkDiscarded();
    await this.#undo.checkPromises();
  }

  #problems(): readonly string[] {
    const world = this.#world;
    const folder = world.folder(wikiDataName);
    const isExpired = (world.app(previewName)?.expiresMs ?? Infinity) < Date.now();

    return [
      ...world.workflows().map(({ title }) => `OPS-6: ${title} has not ended`),
      ...(folder && isRestoring(folder) ? [`OPS-6: the restore of ${folder.name} has not ended`] : []),
      ...(isExpired ? ['OPS-6: an expired preview was not removed'] : []),
      ...appNames.flatMap((name) => this.#problemsOf(name)),
    ];
  }

  #problemsOf(name: string): readonly string[] {
    const world = this.#world;
    const app = world.app(name);
    if (app === undefined || app.awaitsData) return [];

    const database = world.database(`${name}.db`);
    const services = releaseOf(app, app.live)?.services ?? [];
    const isUntested = name === appName && this.#untested.has(app.live);
    const canStart = !(isUntested && services.some(({ command }) => command === faultyCommand));
    if (!canStart) world.log.noteLimit('OPS-7: a faulty release became live while its service was paused');

    const hasOwnRun = world.runs(name).some(({ state }) => state === 'placed' || state === 'begun');
    const problems = [
      (isSettling(app) || (isRollingOut(app) && app.rollout!.phase !== 'failing')) &&
        `OPS-6: the rollout of ${name} has not ended`,
      database?.restore && !database.restore.outcome && `OPS-6: the restore of ${database.name} has not ended`,
      hasOwnRun && `OPS-6: a run of ${name} has not ended`,
      canStart && app.sleep !== undefined && `OPS-7: ${name} does not wake for a visitor`,
      app.isStopped && `OPS-7: ${name} is still stopped`,
      canStart &&
        services.some((one) => world.stage.ready(name, one.name) !== (one.kind === 'store' ? 0 : wantedOf(app, one))) &&
        `OPS-7: ${name} has another number of instances than it should have`,
      world.volume(volumeName)?.sync === '' && `OPS-7: ${volumeName} has no standby`,
      [database, world.volume(volumeName)].some((set) => set?.hold) && `OPS-6: a point of ${name} has left a hold`,
      database?.sync === '' && `OPS-7: ${database.name} has no standby`,
    ];

    return problems.filter((problem) => typeof problem === 'string');
  }
}
