/** One application with a volume in simulated years. Its records change by the real rules, and its programs are a model. */
import {
  type App,
  type AppUpdates,
  baseOf,
  interrupted,
  isClosed,
  isHeldBack,
  isRollingOut,
  newApp,
  noPlacements,
  noUpdates,
  releaseOf,
  restoreStop,
  wantedOf,
  withClients,
  withEndedRollout,
  withObstacle,
  withoutStop,
  withRelease,
} from '../../src/apps/hosting/index.ts';
import { advance } from '../../src/apps/hosting/rollout/rollout.ts';
import { TrafficHistory } from '../../src/apps/hosting/scaling/trafficHistory.ts';
import type { ImageVersion } from '../../src/management/httpApi/index.ts';
import { afterUndo } from '../../src/peer/process/points/appRestore.ts';
import { afterPoint } from '../../src/peer/process/points/pointWorkflow.ts';
import { taggedService } from '../fixtures/rigs/taggedService.ts';

/** A bad image spoils the data, and then crashes or breaks a page: everywhere, or only outside its rehearsal. */
export type Defect = 'none' | 'crash' | 'page' | 'late crash' | 'late page';

/** The faults of one step. */
export interface Faults {
  readonly isPointLost: boolean;
  readonly isSessionOpened: boolean;
  readonly isWorkflowEnded: boolean;
}

interface Data {
  /** The number of acknowledged writes in it. */
  readonly writes: number;
  readonly isSpoiled: boolean;
}

export class UpdatedApp {
  app: App;
  record: AppUpdates = noUpdates;
  /** The writes that clients have been told of. */
  acknowledged = 0;
  data: Data = { writes: 0, isSpoiled: false };
  /** A bad release has got clients, so that only an operator may take its data back. */
  needsOperator = false;
  readonly #defectOf: (digest: string) => Defect;
  #saved: Data = this.data;
  #points = 0;
  /** The release whose instance runs. */
  #running: number | undefined = 1;

  constructor(name: string, image: ImageVersion, defectOf: (digest: string) => Defect) {
    const first = withRelease(newApp(name), contentWith(image), 0);

    this.app = { ...first, live: 1, rollout: null, releases: [{ ...first.releases[0]!, wasLive: true }] };
    this.#defectOf = defectOf;
  }

  get image(): ImageVersion {
    const { source, image } = releaseOf(this.app, this.app.live)!.services[0]!.container!;

    return { reference: source.kind === 'registry' ? source.reference : '', digest: image!.origin! };
  }

  beginUpdate(changes: NonNullable<AppUpdates['attempt']>['changes'], nowMs: number): void {
    this.app = withRelease(this.app, contentWith(changes[0]!.to), nowMs, {
      guard: { stage: 'new', isExclusive: true },
    });
    this.record = { ...this.record, attempt: { release: this.app.rollout!.to, changes } };
  }

  /** A client writes whenever the ingress lets it through. */
  serve(): void {
    if (this.#running === undefined || this.isClosed() || this.#crashes(this.#running)) return;

    this.data = { ...this.data, writes: this.data.writes + 1 };
    this.acknowledged++;
    this.needsOperator ||= this.data.isSpoiled;
  }

  isClosed(): boolean {
    return isClosed(this.app);
  }

  /** One pass of the manager, the runner, the workflows of the guard, and the workflow of the update. */
  step(nowMs: number, faults: Faults): void {
    this.app = advance(this.#snapshot(nowMs), new TrafficHistory(), new Map());
    if (faults.isSessionOpened) this.app = withObstacle(this.app, 'a command of an operator was running');

    this.#follow();
    this.serve();
    this.#guard(faults);
    this.#check(nowMs, faults);
  }

  /** The operator restores the point before a bad release, and so chooses to discard the writes since. */
  repair(): void {
    const good = this.app.releases.findLast(({ number, wasLive }) => wasLive && this.#defectIn(number) === 'none')!;

    this.app = { ...this.app, live: good.number, ahead: undefined, rollout: null };
    this.data = { writes: this.acknowledged, isSpoiled: false };
    this.needsOperator = false;
    this.#running = good.number;
  }

  #defectIn(release: number): Defect {
    return this.#defectOf(releaseOf(this.app, release)!.services[0]!.container!.image!.origin!);
  }

  #crashes(release: number): boolean {
    return this.#defectIn(release).endsWith('crash');
  }

  /** An instance ends in one pass, and its successor starts in the next one. */
  #follow(): void {
    const { app } = this;
    const number = app.ahead?.['web'] ?? baseOf(app);
    const wanted = wantedOf(app, releaseOf(app, number)!.services[0]!) > 0 ? number : undefined;
    if (wanted === this.#running) return;

    this.#running = this.#running === undefined ? wanted : undefined;
    if (this.#running !== undefined && this.#defectIn(this.#running) !== 'none')
      this.data = { ...this.data, isSpoiled: true };
  }

  #guard({ isPointLost }: Faults): void {
    const stage = this.app.rollout?.guard?.stage;
    const taken = isPointLost ? undefined : { id: '', atMs: 0, parts: [], uncovered: [], unchanged: [] };

    if (stage === 'saving-last' || stage === 'keeping') {
      const point = taken && { number: ++this.#points };
      if (stage === 'saving-last') this.#saved = this.data;

      this.app = afterPoint(this.app, { point, taken, lines: [] });
      this.needsOperator ||= this.app.ahead !== undefined;
    } else if (stage === 'undoing' && this.#running === undefined) {
      this.data = this.#saved;
      this.app = afterUndo(withoutStop(this.app, restoreStop), []);
    }
  }

  #check(nowMs: number, { isWorkflowEnded }: Faults): void {
    const { app } = this;
    if (!isRollingOut(app) || !(isHeldBack(app.rollout!) || isClosed(app))) return;

    const { to, guard } = app.rollout!;
    if (isWorkflowEnded) this.app = withEndedRollout(app, `${interrupted} before its release was checked`, nowMs);
    else if (guard!.isReady)
      this.app = this.#defectIn(to) === 'none' ? withClients(app) : withEndedRollout(app, 'a page is broken', nowMs);
  }

  #snapshot(nowMs: number) {
    const release = this.#running;
    const isFailing = release !== undefined && this.#crashes(release);
    const state = isFailing ? { state: 'failing', restarts: 3 } : { state: 'ready', restarts: 0 };
    const own = {
      app: this.app.name,
      id: `web.${release}`,
      service: 'web',
      peer: 'a',
      release,
      isolation: 'container',
    };
    const instances = release === undefined ? [] : [{ ...own, ...state, problem: 'exit code 1', sinceMs: 0 }];

    const hosts = [{ peer: 'a', instances }];
    return { app: this.app, placed: { ...noPlacements, instances }, hosts, wallMs: nowMs, nowMs, ageMs: () => 0 };
  }
}

function contentWith({ reference, digest }: ImageVersion) {
  const services = [{ ...taggedService('web', reference, digest), keep: '.', keeper: 'web' }];

  return { services, jobs: [], prepare: '', files: '', bytes: 0, secrets: {}, healthyMs: 0 };
}
