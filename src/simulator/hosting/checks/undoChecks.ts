import {
  type Assignment,
  type PointPart,
  pointNameOf,
  type RestorePoint,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import { defaultSettings } from '../../../management/autopilot/index.ts';
import { rowOf } from '../../../peer/health/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { appName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { hastyOperator } from '../operators/commands.ts';
import { hasPoint } from '../points/partContent.ts';
import { inputOfRestore, undoPointOf } from '../points/restoreRecords.ts';
import { type WorkflowChange, watchRecord, watchWorkflows } from './recordChanges.ts';

/** Checks that changes of `shop` have their restore points, and that a printed undo works. */
export class UndoChecks {
  readonly #world: HostingWorld;
  /** The numbers of the releases that have had a point of all data, and the hashes of the files that may use the data. */
  readonly #coveredReleases = new Set<number>([1]);
  readonly #coveredFiles = new Set<string>();
  /** The points that finished restores have named as their undo. */
  readonly #promised: RestorePoint[] = [];

  constructor(world: HostingWorld) {
    this.#world = world;

    world.onDataUse = (task) => this.#onDataUse(task);
    watchRecord(
      world,
      () => world.records.read(systemRecords.points.at(appName)),
      () => this.#onPoints(),
    );
    watchWorkflows(world, (change) => this.#onWorkflow(change));
  }

  /** POINT-5. No point is a week old at the end of a run, so this is checked last. */
  async checkPromises(): Promise<void> {
    const { machines, log } = this.#world;
    const reports = await machines[0]!.request(({ apps }) => apps.list());
    if (reports?.ok !== true) return log.violate('OPS-7: the applications cannot be listed');

    const choice = reports.value.find(({ name }) => name === appName)?.rollout?.choice?.point;
    const offered = this.#world.points(appName).find(({ number }) => pointNameOf(number) === choice);
    if (choice !== undefined && !(offered && (await this.#works(offered))))
      log.violate('POINT-5: the advice after a failed release names a point that cannot be restored');

    const context = { nowMs: Date.now(), settings: defaultSettings, status: { peers: [], cells: [] } };
    const hasAlert = [...rowOf({ id: 'restore-point-lost' })!.find(reports.value, context)].length > 0;

    for (const point of this.#promised)
      if (!hasAlert && !(await this.#works(point)))
        log.violate('POINT-5: the undo of a restore does not work, and no alert says why');
  }

  /** Whether a peer plans its restore, and all its parts really have it. */
  async #works({ id, number, parts }: RestorePoint): Promise<boolean> {
    const world = this.#world;
    const plan = await world.machines[0]!.request(({ operations }) =>
      operations.points.describe(appName, { kind: 'point', number }, true),
    );

    const isKept = ({ kind }: PointPart): boolean => kind === 'store' || hasPoint(world, kind, id);
    return plan?.ok === true && parts.every(isKept);
  }

  #onPoints(): void {
    for (const { nextRelease, uncovered } of this.#world.points(appName))
      if (nextRelease !== undefined && uncovered.length === 0) this.#coveredReleases.add(nextRelease);
  }

  /** POINT-6. A release that only changes settings may start instances of files that have used the data before. */
  #onDataUse(task: Assignment): void {
    const app = this.#world.app(appName);
    const release = app && task.app === appName ? releaseOf(app, task.release) : undefined;
    if (release === undefined) return;

    const { number, files, cause, by } = release;
    const isKnown = task.kind !== 'run' && cause !== 'deployment' && this.#coveredFiles.has(files);
    const isAsked = app!.releases.some((one) => one.files === files && one.by === hastyOperator);
    const isChosen = task.kind !== 'run' && app!.rollout?.rolledBackBy !== undefined;
    const isFirst = app!.live === 0;

    if (this.#coveredReleases.has(number) || isKnown || isAsked || isChosen || isFirst || release.wasLive)
      this.#coveredFiles.add(files);
    else this.#world.log.violate(`POINT-6: v${number} by ${by} has got data that no point has`);
  }

  #onWorkflow({ before, after, ended }: WorkflowChange): void {
    const record = (after ?? before)!;
    if (record.kind !== 'app-restore' || !record.step.isPastReturn) return;

    const { plan, failed } = inputOfRestore(record);
    if (failed !== undefined || record.by === hastyOperator) return;

    const undo = undoPointOf(record);
    const isLost = (name: string): boolean =>
      [plan.lost ?? [], undo.uncovered].every((all) =>
        all.some((one) => one.name === name && /is down|it fails on/.test(one.reason)),
      );
    if (plan.parts.some(({ name }) => undo.parts.every((part) => part.name !== name) && !isLost(name)))
      this.#world.log.violate('POINT-6: a restore replaces data that no point has');

    const stored = this.#world.points(appName).find(({ id }) => id === undo.id);
    if (ended?.state === 'done' && stored !== undefined) this.#promised.push(stored);
  }
}
