import { setTimeout as pause } from 'node:timers/promises';
import {
  type App,
  type Data,
  dataOf,
  type Hold,
  idOfRecord,
  isAmong,
  presenceIn,
  presentReleaseOf,
  type Replicated,
  setOf,
  type Uncovered,
} from '../../../apps/hosting/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { whenAnswered } from '../data/index.ts';
import { existing } from '../hosting/index.ts';
import { type RunContext, readAppState } from '../workflows/index.ts';
import {
  type BackupObstacles,
  type BackupPlaces,
  backupObstacleOf,
  databaseObstaclesOf,
  delayOf,
  holdStateOf,
  lossOf,
  type Obstacle,
  obstacleOf,
  storeObstaclesOf,
} from './coverage.ts';
import {
  holdPollMs,
  hurriedAttemptsMax,
  hurriedMsMax,
  obstacleMsMax,
  obstaclePollMs,
  silentWaitMs,
  spoiledAttemptsMax,
  surveyMsMax,
} from './limits.ts';
import type { PointRequest, PointTakerParts, TakenPoint } from './pointTaker.ts';

export interface PointSurveyRun
  extends Pick<RunContext<unknown, unknown>, 'records' | 'requireLease' | 'signal' | 'say'> {
  /** Runs in each transaction that looks at the data, and may throw. `waitText`: why the point waits, once it has for long. */
  onSurvey?(tx: RecordTransaction, app: App, waitText: string | undefined): void;
}

export type Gaps = Pick<TakenPoint, 'uncovered' | 'missed' | 'permanent'>;

/** The data that takes part in one attempt. */
export interface Members {
  readonly sets: readonly Replicated[];
  readonly stores: readonly string[];
  /** By the names of the databases and stores. */
  readonly backups: ReadonlyMap<string, BackupObstacles>;
  readonly gaps: Gaps;
}

interface Finding {
  readonly part: Data;
  readonly obstacle: Obstacle | undefined;
  readonly set?: Replicated;
  readonly backups?: BackupObstacles | undefined;
}

const { apps, data, dataStates, localStores, repository } = systemRecords;

/** Finds out which data can be in a point. Nothing is held before all is ready, so that no late primary stalls the others. */
export class PointSurvey {
  readonly #parts: PointTakerParts;
  readonly #request: PointRequest;
  readonly #context: PointSurveyRun;
  /** By name: why some data has spoiled each of its attempts. */
  readonly #spoiled = new Map<string, readonly string[]>();
  #waitText: string | undefined;

  constructor(parts: PointTakerParts, request: PointRequest, context: PointSurveyRun) {
    this.#parts = parts;
    this.#request = request;
    this.#context = context;
  }

  spoil(name: string, reason: string): void {
    this.#spoiled.set(name, [...(this.#spoiled.get(name) ?? []), reason]);
  }

  /** Returns undefined if a primary has failed to prepare the point with this id. */
  async whenReady(id: string): Promise<Members | undefined> {
    const hold: Hold = { id, phase: 'preparing', comparesWith: this.#request.comparesWith };

    // `stuckMs` leaves out the time in which a backup makes progress.
    for (let waitedMs = 0, stuckMs = 0; ;) {
      const beganMs = performance.now();
      const { findings, broken } = await this.#look(hold);
      for (const { name, reason } of broken) this.spoil(name, reason);
      if (broken.length > 0) return undefined;

      const delays = findings.filter((finding) => this.#isWorthWaiting(finding, waitedMs, stuckMs));
      if (delays.length === 0) return membersOf(findings);

      await this.#wait(delays, waitedMs >= silentWaitMs);
      const passedMs = Math.min(performance.now() - beganMs, surveyMsMax);
      waitedMs += passedMs;
      if (delays.some(({ obstacle }) => obstacle!.kind === 'passing')) stuckMs += passedMs;
    }
  }

  #isAwaited({ name }: Data): boolean {
    const { awaits = [] } = this.#request;

    return awaits === 'all' || awaits.includes(name);
  }

  #isWorthWaiting({ part, obstacle }: Finding, waitedMs: number, stuckMs: number): boolean {
    if (obstacle?.kind === 'progressing') return this.#isAwaited(part);

    return obstacle?.kind === 'passing' && (this.#isAwaited(part) ? stuckMs < obstacleMsMax : waitedMs < hurriedMsMax);
  }

  async #wait(delays: readonly Finding[], isLong: boolean): Promise<void> {
    const { signal, say } = this.#context;
    const awaited = delays.find(({ part }) => this.#isAwaited(part));
    const text = awaited && `Waiting for a restore point of ${awaited.part.name}, because ${awaited.obstacle!.reason}.`;

    if (isLong && text !== undefined && text !== this.#waitText) {
      this.#waitText = text;
      await say(text);
    }

    const { localStores: local } = this.#parts;
    if (delays.some(({ part }) => part.kind === 'store') && (await local.read())) await local.reconcile(true);
    await pause(isLong ? obstaclePollMs : holdPollMs, undefined, { signal });
  }

  async #look(hold: Hold): Promise<{ readonly findings: readonly Finding[]; readonly broken: readonly Uncovered[] }> {
    const { records } = this.#context;
    const reports = await whenAnswered(() => records.list(dataStates), this.#context);
    const peers = presenceIn((await this.#parts.root.state()).view);

    const look = (tx: RecordTransaction): Promise<readonly Finding[]> => this.#find(tx, hold, { reports, peers });
    const findings = await whenAnswered(() => records.transact(look), this.#context);
    this.#parts.changed();

    const broken = findings.flatMap(({ part, set }) => {
      const state = set && holdStateOf(set, reports);
      return state?.stage === 'broken' ? { ...part, reason: state.problem ?? 'its primary has failed' } : [];
    });
    return { findings, broken };
  }

  async #find(
    tx: RecordTransaction,
    hold: Hold,
    known: Pick<BackupPlaces, 'reports' | 'peers'>,
  ): Promise<readonly Finding[]> {
    const { app: name } = this.#request;
    const [state, offSite, local] = await Promise.all([
      readAppState(tx, name),
      tx.get(repository),
      tx.get(localStores),
    ]);
    const app = wake(tx, existing(name, state.app));
    this.#context.onSurvey?.(tx, app, this.#waitText);

    const places = { ...known, app, repository: offSite, localStores: local };
    return this.#dataIn(app).map((part) => {
      if (part.kind === 'store') {
        const backups = storeObstaclesOf(places);
        return { part, backups, obstacle: this.#spoilerOf(part) ?? backupObstacleOf(backups) };
      }

      const stored = setOf(part, state.sets);
      const loss = this.#request.lost?.includes(part.name) ? lossOf(stored, places) : undefined;
      if (loss !== undefined) return { part, obstacle: { reason: loss, kind: 'empty' } };

      const obstacle = this.#spoilerOf(part) ?? obstacleOf(stored, app);
      if (obstacle !== undefined) return { part, obstacle };

      const set = { ...(stored as Replicated), hold };
      if ((stored as Replicated).hold?.id !== hold.id) tx.put(data.at(idOfRecord(set)), set);

      const backups = set.kind === 'database' ? databaseObstaclesOf(set, places) : undefined;
      return { part, set, backups, obstacle: delayOf(set, places) };
    });
  }

  #dataIn(app: App): readonly Data[] {
    const { release = presentReleaseOf(app), others = [] } = this.#request;
    const own = dataOf(app, release);

    return [...own, ...others.filter((part) => !isAmong(own, part))];
  }

  #spoilerOf(part: Data): Obstacle | undefined {
    const reasons = this.#spoiled.get(part.name) ?? [];
    const attemptsMax = this.#isAwaited(part) ? spoiledAttemptsMax : hurriedAttemptsMax;

    return reasons.length < attemptsMax ? undefined : { reason: reasons.at(-1)! };
  }
}

/** A sleeping database marks no log. Returns the application as it is stored then. */
export function wake(tx: RecordTransaction, app: App): App {
  if (app.sleep === undefined || app.sleep.phase === 'waking') return app;

  const woken: App = { ...app, sleep: { phase: 'waking', sinceMs: Date.now() } };
  tx.put(apps.at(app.name), woken);
  return woken;
}

function membersOf(findings: readonly Finding[]): Members {
  const ready = findings.filter(({ obstacle }) => obstacle === undefined);
  const lacking = (isMeant: (kind: Obstacle['kind']) => boolean): readonly Uncovered[] =>
    findings.flatMap(({ part, obstacle }) =>
      obstacle && isMeant(obstacle.kind) ? { ...part, reason: obstacle.reason } : [],
    );

  return {
    sets: ready.flatMap(({ set }) => set ?? []),
    stores: ready.flatMap(({ part }) => (part.kind === 'store' ? part.name : [])),
    backups: new Map(ready.flatMap(({ part, backups }) => (backups ? [[part.name, backups]] : []))),
    gaps: {
      uncovered: lacking(() => true),
      missed: lacking((kind) => kind !== 'empty' && kind !== 'permanent'),
      permanent: lacking((kind) => kind === 'permanent'),
    },
  };
}
