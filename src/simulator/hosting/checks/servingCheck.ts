import { setTimeout as pause } from 'node:timers/promises';
import { defaultSettings } from '../../../management/autopilot/index.ts';
import type { AppReport } from '../../../management/httpApi/index.ts';
import { rows } from '../../../peer/health/index.ts';
import { appName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { followMs, unexplainedMsMax } from '../limits.ts';

/** Checks that `shop` serves, or that the real table of conditions says why not. */
export class ServingCheck {
  readonly #world: HostingWorld;
  /** When it last served or had a reason not to, on the monotonic clock. */
  #explainedMs = 0;

  constructor(world: HostingWorld) {
    this.#world = world;
  }

  /** Checks until the end of the run. Call it after the first deployment. */
  start(): void {
    this.#explainedMs = performance.now();

    setInterval(() => {
      if (!this.#isSilentlyDown) this.#explainedMs = performance.now();
    }, followMs);
    void this.#check();
  }

  /** `selfman apps` shows a stop, a sleep or a pause, and the loss of the store has conditions of its own. */
  get #isSilentlyDown(): boolean {
    const world = this.#world;
    const { isStopped, sleep, paused = [] } = world.app(appName) ?? {};
    const hasReason = isStopped || sleep !== undefined || paused.length > 0;

    return world.consensus.isAvailable && !hasReason && world.stage.ready(appName, 'web') === 0;
  }

  async #check(): Promise<void> {
    const { machines, log } = this.#world;

    for (; ; await pause(followMs)) {
      const sinceMs = this.#explainedMs;
      if (performance.now() - sinceMs < unexplainedMsMax) continue;

      const reports = await machines.find(({ isReachable }) => isReachable)?.request(({ apps }) => apps.list());
      if (reports?.ok !== true || this.#explainedMs !== sinceMs) continue;

      this.#explainedMs = performance.now();
      if (!hasCriticalCondition(reports.value)) log.violate('OPS-7: the application is down, and no condition says so');
    }
  }
}

function hasCriticalCondition(apps: readonly AppReport[]): boolean {
  const context = { nowMs: Date.now(), settings: defaultSettings, status: { peers: [], cells: [] } };
  const critical = rows.filter(({ source, severity }) => source === 'apps' && severity === 'critical');

  return critical.some((row) => [...row.find(apps, context)].some(({ app }) => app === appName));
}
