import { type Condition, textOfCondition, withoutProgramOutput } from '../../management/httpApi/index.ts';
import { alertsMax, flappingHoldMs, newerKindAfterMs, resolveAfterMs } from './limits.ts';
import { isAboutMaintained, isAboutPlannedWork, isExpectedDuring } from './plannedWork.ts';
import { rowOf } from './table.ts';

/** A condition that has lasted long enough for an alert. */
export interface Alert extends Pick<Condition, 'id' | 'severity' | 'cause'> {
  /** The cause and the next step. */
  readonly text: string;
  /** When this peer first observed it, in milliseconds since 1970. */
  readonly sinceMs: number;
}

interface Tracked {
  readonly alert: Alert;
  readonly isFiring: boolean;
  readonly firstMs: number;
  lastMs: number;
}

export interface AlertCheck {
  readonly conditions: readonly Condition[];
  readonly isObserved: (id: string) => boolean;
  /** Whether this peer takes up new conditions. It always finishes those that it has taken up. */
  readonly isSender: boolean;
  readonly monotonicMs: number;
  readonly wallMs: number;
}

/** Turns conditions into alerts. It ignores short ones, and bridges short gaps, as between the crashes of a program. */
export class AlertTracker {
  readonly #tracked = new Map<string, Tracked>();
  /** When the last alerts were resolved. One that returns soon is held for longer. */
  readonly #resolvedMs = new Map<string, number>();

  /** `firing`: the alerts from before a restart. */
  constructor(firing: readonly Alert[], monotonicMs: number) {
    for (const alert of firing)
      this.#tracked.set(alert.id, { alert, isFiring: true, firstMs: monotonicMs, lastMs: monotonicMs });
  }

  get isEmpty(): boolean {
    return this.#tracked.size === 0;
  }

  get firing(): readonly Alert[] {
    return [...this.#tracked.values()].filter(({ isFiring }) => isFiring).map(({ alert }) => alert);
  }

  update(check: AlertCheck): void {
    const planned = check.conditions.filter(isAboutPlannedWork);
    for (const condition of check.conditions)
      if (condition.severity !== 'info') this.#onPresent(condition, planned, check);

    for (const [id, tracked] of this.#tracked) {
      // HEALTH-2: only an observation ends an alert.
      if (tracked.isFiring && (!check.isObserved(id) || isAboutMaintained(planned, id)))
        tracked.lastMs = check.monotonicMs;

      const isFlapping = tracked.isFiring && this.#resolvedMs.has(id);
      if (check.monotonicMs - tracked.lastMs <= (isFlapping ? flappingHoldMs : resolveAfterMs)) continue;

      this.#tracked.delete(id);
      if (tracked.isFiring) this.#resolvedMs.set(id, check.monotonicMs);
    }

    for (const [id, atMs] of this.#resolvedMs)
      if (!this.#tracked.has(id) && check.monotonicMs - atMs > flappingHoldMs) this.#resolvedMs.delete(id);
  }

  #onPresent(condition: Condition, planned: readonly Condition[], { isSender, monotonicMs, wallMs }: AlertCheck): void {
    const { id, severity } = condition;
    const known = this.#tracked.get(id);
    if (known === undefined && (!isSender || this.#tracked.size >= alertsMax)) return;

    const sinceMs = known?.alert.sinceMs ?? wallMs;
    const firstMs = known === undefined || isExpectedDuring(planned, condition) ? monotonicMs : known.firstMs;
    const afterMs = rowOf(condition)?.alert?.afterMs ?? newerKindAfterMs;

    // The receivers of alerts have no right to read logs.
    const cause = withoutProgramOutput(condition.cause);

    this.#tracked.set(id, {
      alert: { id, severity, cause, text: textOfCondition({ ...condition, cause }), sinceMs },
      isFiring: known?.isFiring === true || monotonicMs - firstMs >= afterMs,
      firstMs,
      lastMs: monotonicMs,
    });
  }
}
