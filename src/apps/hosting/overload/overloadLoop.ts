import { levelFor } from '../../../foundation/base/index.ts';
import type { LoopControl } from '../../../management/autopilot/index.ts';
import { type App, countOf, releaseOf, wantedOf } from '../app.ts';
import type { PlacedApp, Route } from '../order.ts';
import { scalingOf } from '../service/index.ts';
import { decisionGapMs, decisionsMax } from './limits.ts';
import type { Throttling } from './requestLimits.ts';

type Control = Pick<LoopControl, 'mayAct' | 'isAdvising' | 'record' | 'advise' | 'reportOf'>;

/** The peer's part of the loop `overload`: passes the policy to the ingress, and records what that has decided. */
export class OverloadLoop {
  readonly #control: Control;
  #recent: { readonly subject: string; readonly client: string; readonly atMs: number }[] = [];
  #passes = 0;
  #actions = 0;

  constructor(control: Control) {
    this.#control = control;
  }

  get report(): ReturnType<Control['reportOf']> {
    return this.#control.reportOf('overload', this.#passes, this.#actions);
  }

  /** `level`: the feature level of the system. Older peers do not mark the requests between services that they relay. */
  protect(routes: readonly Route[], apps: readonly PlacedApp[], level: number): readonly Route[] {
    if (level < levelFor.overload) return routes;

    const control = this.#control;
    const mode = control.mayAct('overload') ? 'act' : control.isAdvising('overload') ? 'advise' : 'off';
    const growing = new Set(control.mayAct('scale') ? apps.flatMap(({ app }) => growingServicesOf(app)) : []);

    return routes.map((one) => ({ ...one, protection: { mode, canGrow: growing.has(`${one.app} ${one.service}`) } }));
  }

  /** Records few decisions, so that clients cannot fill the history. */
  observe(throttled: readonly Throttling[], nowMs: number): void {
    this.#passes++;
    this.#recent = this.#recent.filter(({ atMs }) => nowMs - atMs < decisionGapMs);

    for (const { evidence, isAdvice, ...action } of throttled) {
      const { app, service, reason, client } = action;
      const subject = `${app} ${service} ${reason} ${isAdvice}`;
      const earlier = this.#recent.filter((one) => one.subject === subject);
      if (earlier.length >= decisionsMax || earlier.some((one) => one.client === client)) continue;

      this.#recent.push({ subject, client, atMs: nowMs });

      const decision = { loop: 'overload', action: { kind: 'throttle', ...action }, evidence } as const;
      if (isAdvice) this.#control.advise(decision);
      else {
        this.#control.record(decision);
        this.#actions++;
      }
    }
  }
}

function growingServicesOf(app: App): readonly string[] {
  return (releaseOf(app, app.live)?.services ?? [])
    .filter((service) => scalingOf(service).kind === 'latency' && wantedOf(app, service) < countOf(app, service).max)
    .map(({ name }) => `${app.name} ${name}`);
}
