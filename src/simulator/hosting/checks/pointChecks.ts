import { type App, type PointPart, pointNameOf, type RestorePoint } from '../../../apps/hosting/index.ts';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { appName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { presentWrites, writesOfPoint } from '../points/partContent.ts';
import { inputOfRestore, undoPointOf } from '../points/restoreRecords.ts';
import type { AppWrite } from '../points/writeJournal.ts';
import { type WorkflowChange, watchRecord, watchWorkflows } from './recordChanges.ts';

/** The restore of `shop`, past its point of no return. */
interface Replacement {
  readonly record: WorkflowRecord;
  /** The time of the journal at that point, and the writes that its parts had then. */
  readonly begun: number;
  readonly before: readonly AppWrite[];
  /** The writes that it has discarded. Empty until its end. */
  lost: readonly AppWrite[];
}

type Parts = ReadonlyMap<PointPart['kind'], readonly AppWrite[]>;

/** Checks each restore point of `shop`, and each restore of that application, against the journal of its writes. */
export class PointChecks {
  readonly #world: HostingWorld;
  /** By the id of a point: its writes when it was stored. */
  readonly #points = new Map<string, Parts>();
  readonly #replacements: Replacement[] = [];

  constructor(world: HostingWorld) {
    this.#world = world;

    watchRecord(
      world,
      () => world.records.read(systemRecords.points.at(appName)),
      () => {
        for (const point of world.points(appName)) if (!this.#points.has(point.id)) this.#onPoint(point);
      },
    );
    watchWorkflows(world, (change) => this.#onWorkflow(change));
    watchRecord(world, () => world.app(appName), this.#onApp.bind(this));
  }

  /** A write may be acknowledged shortly after a restore has discarded it, so this is checked last. */
  checkDiscarded(): void {
    for (const { record, lost } of this.#replacements)
      for (const write of lost.filter(({ acknowledged }) => acknowledged !== undefined)) this.#checkLost(record, write);
  }

  #onApp(before: App | undefined, after: App | undefined): void {
    const { imageWatch, log } = this.#world;
    if (after === undefined) return;

    const restore = this.#world.workflows().find(({ kind }) => kind === 'app-restore');
    if (restore?.step.isPastReturn && !after.isStopped)
      log.violate('OPS-10: the application is not stopped while its data is replaced');

    const { rolledBackBy, beganMs, undone } = after.rollout ?? {};
    const isNewRollback = rolledBackBy !== undefined && undone === undefined && beganMs !== before?.rollout?.beganMs;
    imageWatch.onApp(after);
    if (isNewRollback && restore === undefined) imageWatch.onRollback();
  }

  /** POINT-1: at the moment of a power loss all acknowledged writes are kept, and no later one has begun. */
  #onPoint({ id, number, title, parts, uncovered }: RestorePoint): void {
    const world = this.#world;
    const { log } = world;
    const reasons = uncovered.map(({ name, reason }) => `, without ${name}: ${reason}`);
    log.note('store', 'point', `${pointNameOf(number)} ${title}${reasons.join('')}`);

    const found = parts.map((part) => ({ kind: part.kind, writes: writesOfPoint(world, id, part) }));
    this.#points.set(id, new Map(found.map(({ kind, writes = [] }) => [kind, writes])));
    for (const { kind, writes } of found)
      if (writes === undefined) log.violate(`POINT-1: a point is not in its ${kind}`);

    const kept = new Set(found.flatMap(({ writes = [] }) => writes));
    const lastBegun = Math.max(...[...kept].map(({ begun }) => begun));
    const lacking = parts.flatMap(({ kind }) => presentWrites(world, kind)).filter((write) => !kept.has(write));

    if (lacking.some(({ acknowledged = Number.POSITIVE_INFINITY }) => acknowledged < lastBegun))
      log.violate('POINT-1: a point has a write, and lacks one that was acknowledged before that began');
  }

  #onWorkflow({ before, after, ended }: WorkflowChange): void {
    const world = this.#world;
    const record = (after ?? before)!;
    if (record.kind !== 'app-restore' || !record.step.isPastReturn) return;

    const present = (): readonly AppWrite[] => kindsOf(record).flatMap((kind) => presentWrites(world, kind));
    if (this.#replacements.at(-1)?.record.id !== record.id)
      this.#replacements.push({ record, begun: world.ledger.writes.tick(), before: present(), lost: [] });
    if (ended === undefined) return;

    const replacement = this.#replacements.at(-1)!;
    const later = world.ledger.writes.since(replacement.begun).filter(({ part }) => kindsOf(record).includes(part));
    const kept = new Set(present());
    replacement.lost = [...replacement.before, ...later].filter((write) => !kept.has(write));

    const { plan } = inputOfRestore(record);
    if (ended.state === 'done' && plan.point !== undefined) this.#checkResult(plan.point.id, kept);
    if (ended.state !== 'done' || plan.point === undefined || !kindsOf(record).includes('folder'))
      world.imageWatch.onRollback();
  }

  /** `StoreChecks` has the store. */
  #checkResult(point: string, found: ReadonlySet<AppWrite>): void {
    const wanted = [...this.#points.get(point)!.values()].flat();

    const missing = wanted.filter((write) => !found.has(write));
    const surplus = [...found].filter((write) => !wanted.includes(write));
    const wrong = [...missing, ...surplus].find(({ part }) => part !== 'store');
    if (wrong !== undefined)
      this.#world.log.violate(`POINT-1: a restore has left another ${wrong.part} than its point has`);
  }

  #checkLost(record: WorkflowRecord, write: AppWrite): void {
    const { log } = this.#world;
    const { failed } = inputOfRestore(record);
    const { kind, task } = write.author;

    // An operator who abandons a restore leaves its data incomplete.
    const isAutomatic = failed !== undefined && this.#world.endedWorkflow(record.id)?.state !== 'failed';
    if (isAutomatic && (kind !== 'instance' || task!.release !== failed))
      log.violate(`POINT-2: an automatic undo has discarded a write of another ${kind}`);

    // The restore has warned of a part that its undo lacks.
    if (this.#points.get(undoPointOf(record).id)?.get(write.part)?.includes(write) !== false) return;

    log.violate(`OPS-1: the undo point of a restore lacks a write to the ${write.part}`);
  }
}

function kindsOf(record: WorkflowRecord): readonly PointPart['kind'][] {
  return inputOfRestore(record).plan.parts.map(({ kind }) => kind);
}
