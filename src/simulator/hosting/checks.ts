import { type App, type Database, isRollingOut, releaseOf, wantedOf } from '../../apps/hosting/index.ts';
import { appName, type HostingWorld } from './hostingWorld.ts';
import { slowMsMax } from './limits.ts';

/** Checks each change of the records against the commands of the operators and their outcomes. */
export class Checks {
  readonly #world: HostingWorld;
  /** The restores that have replaced the database: when each was requested, and the lineage that it has ended. */
  readonly #switches: { readonly beganMs: number; readonly ended: string }[] = [];
  readonly #failedRestores = new Set<string>();
  /** The commands in progress that may start the application. */
  #starters = 0;
  #app: App | undefined;
  #database: Database | undefined;

  constructor(world: HostingWorld) {
    this.#world = world;
    world.records.onWrite = () => {
      this.#onApp(world.app);
      this.#onDatabase(world.database);
    };
  }

  /** Runs a command that may start the application. After an error its write may still be on the way. */
  async allowStart<T extends { readonly kind: string }>(command: () => Promise<T>): Promise<T> {
    this.#starters++;
    const outcome = await command();
    setTimeout(() => this.#starters--, outcome.kind === 'done' ? 0 : slowMsMax);

    return outcome;
  }

  onRestoreFailed(id: string): void {
    this.#failedRestores.add(id);
  }

  /** Returns the problems that must not last after the faults and commands have ended. */
  unfinished(): readonly string[] {
    const { app, database, runs, stage } = this.#world;
    if (app === undefined || database === undefined) return ['OPS-7: the application or its database does not exist'];

    const web = releaseOf(app, app.live)?.services.find(({ name }) => name === 'web');
    const problems = [
      isRollingOut(app) && `OPS-6: the rollout of v${app.rollout!.to} has not ended`,
      database.restore !== undefined && database.restore.outcome === undefined && 'OPS-6: the restore has not ended',
      runs.some(({ state }) => state === 'placed' || state === 'begun') && 'OPS-6: a run has not ended',
      (web === undefined || stage.ready(appName, web.name) !== wantedOf(app, web)) &&
        'OPS-7: the application has another number of instances than it should have',
      database.sync === '' && 'OPS-7: the database has no standby',
    ];

    return problems.filter((problem) => problem !== false);
  }

  /** A commit may be acknowledged shortly after its lineage has ended, so this is checked last. */
  checkDiscardedMigrations(): void {
    const { ledger, log } = this.#world;

    for (const { beganMs, ended } of this.#switches)
      for (const { schema, entry } of ledger.migrations)
        if (ledger.acknowledgementOf(entry)?.lineage === ended && ledger.timeOf(entry) > beganMs)
          log.violate(`OPS-4: a restore has discarded the migration to schema ${schema}, which ran during it`);
  }

  #onApp(app: App | undefined): void {
    const { log } = this.#world;
    const before = this.#app;
    this.#app = app;

    if (textOfApp(app) !== textOfApp(before)) log.note('store', 'app', textOfApp(app));
    if (before?.isStopped && app?.isStopped === false && this.#starters === 0)
      log.violate('OPS-5: the stopped application was started by neither apps start nor deploy');
  }

  #onDatabase(database: Database | undefined): void {
    const { log } = this.#world;
    const before = this.#database;
    this.#database = database;

    if (textOfDatabase(database) !== textOfDatabase(before)) log.note('store', 'database', textOfDatabase(database));
    if (before === undefined || database === undefined || database.lineage === before.lineage) return;

    const { restore, lineage } = database;
    if (restore?.lineage !== lineage) return log.violate('OPS-1: the database was replaced without a restore');

    this.#switches.push({ beganMs: restore.beganMs!, ended: before.lineage });
    if (this.#failedRestores.has(restore.id!))
      log.violate('OPS-2: a restore has replaced the database after its command had failed');
  }
}

function textOfApp(app: App | undefined): string {
  return JSON.stringify({
    live: app?.live,
    to: app?.rollout?.to,
    phase: app?.rollout?.phase,
    isStopped: app?.isStopped,
  });
}

function textOfDatabase(database: Database | undefined): string {
  const { lineage, term, primary, sync, restore } = database ?? {};
  const restoring = restore?.outcome === undefined ? restore && `${restore.lineage} on ${restore.peer}` : undefined;

  return JSON.stringify({ lineage, term, primary, sync, restoring });
}
