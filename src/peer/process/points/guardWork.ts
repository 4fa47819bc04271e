import type { RestorePoint } from '../../../apps/hosting/index.ts';
import { type App, isUnprepared, releaseOf } from '../../../apps/hosting/index.ts';
import { failure } from '../../../foundation/base/index.ts';
import type { AppRestoreInput } from './appRestore.ts';
import { readPlanInput } from './planInput.ts';
import { pointsIn } from './pointRecords.ts';
import { type PlanInput, planOfPoint } from './restorePlan.ts';
import type { RestorePointsInit } from './restorePoints.ts';

export interface GuardWorkInit extends Pick<RestorePointsInit, 'root' | 'workflows' | 'definitions'> {
  lacksPeer(): Promise<boolean>;
}

const system = 'the system';

/** Begins the workflows for which rollouts wait. The manager repeats its call, so a failure needs no retry. */
export class GuardWork {
  readonly #init: GuardWorkInit;
  /** The names of the applications for which a call is in progress. */
  readonly #beginning = new Set<string>();

  constructor(init: GuardWorkInit) {
    this.#init = init;
  }

  begin(name: string): void {
    if (this.#beginning.has(name)) return;

    this.#beginning.add(name);
    void this.#begin(name).finally(() => this.#beginning.delete(name));
  }

  async #begin(name: string): Promise<void> {
    const { root, workflows, definitions, lacksPeer } = this.#init;
    const input = await readPlanInput(root, name);
    const rollout = input.ok ? input.value.app.rollout : undefined;
    if (!input.ok || rollout?.guard === undefined || input.value.workflows.length > 0) return;

    const { to, by = system, guard } = rollout;
    const { stage } = guard;
    const last = pointsIn(input.value).points.find(({ number }) => number === guard.lastPoint);
    const point = { app: name, cause: 'release', nextRelease: to } as const;

    if (stage === 'checking' || stage === 'saving' || stage === 'saving-last') {
      const title = guard.hasBegun ? `before v${to} got the volumes` : `before v${to}`;
      const former = guard.former && { release: guard.former.live, ahead: guard.former.ahead };
      const awaits = guard.isRequired || guard.isExclusive ? ('all' as const) : undefined;
      const request = {
        ...point,
        ...former,
        awaits,
        precedes: changeOf(input.value.app),
        stage,
        title,
        lacksPeer: await lacksPeer(),
      };
      await workflows.begin(definitions.restorePoint, request, by);
    } else if (stage === 'keeping') {
      const title = `as the failed v${to} left it`;
      await workflows.begin(definitions.restorePoint, { ...point, stage, title, comparesWith: last?.id }, by);
    } else if (stage === 'undoing') {
      await workflows.begin(definitions.appRestore, { app: name, failed: to, ...undoOf(last, input.value) }, system);
    }
  }
}

/** The workflow begins also without its point, because only its failure lets the application go on. */
function undoOf(point: RestorePoint | undefined, input: PlanInput): Pick<AppRestoreInput, 'plan' | 'problem'> {
  const plan = point === undefined ? failure('its restore point is gone') : planOfPoint(point, input);
  const nothing = { atMs: Date.now(), release: input.app.live, parts: [], uncovered: [] };

  return plan.ok ? { plan: plan.value } : { plan: nothing, problem: plan.error };
}

function changeOf(app: App): RestorePoint['precedes'] {
  const rollout = app.rollout!;
  if (isUnprepared(rollout)) return 'migration';

  const { cause } = releaseOf(app, rollout.to)!;
  return (cause === 'secrets' || cause === 'domains') && !rollout.guard!.isRequired ? 'settings' : undefined;
}
