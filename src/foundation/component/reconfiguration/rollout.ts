import { component } from '../definition.ts';
import { event } from '../event.ts';
import { siteRetryMs, siteTriesMax } from '../limits.ts';
import { type InsideRequired, port } from '../port.ts';
import type { Ref } from '../ref.ts';
import { RolloutTargets, type SiteAnswer, type SiteRequest } from './rolloutTarget.ts';

/** Replaces all instances of one version of a definition by another version, one system after the other. */
export interface RolloutPlan {
  /** Must be greater than the number of any earlier rollout. */
  readonly number: number;
  readonly definition: string;
  readonly from: string;
  readonly to: string;
  /** Names of the systems, in the order of the rollout. */
  readonly sites: readonly string[];
  /** How long each system runs the new version before it is checked and the next one is changed. */
  readonly soakMs: number;
}

/** The result of a rollout. */
export interface RolloutOutcome {
  readonly number: number;
  /** `stuck`: the rollout had to be undone, but some systems did not answer. */
  readonly outcome: 'done' | 'undone' | 'stuck';
  /** Why it failed; empty if it succeeded. */
  readonly reason: string;
  /** The systems that run the new version, or may run it. */
  readonly changed: readonly string[];
}

/** Starts rollouts and reports their results. */
export const Rollouts = port('rollouts', {
  requests: { start: event<RolloutPlan>() },
  indications: { ended: event<RolloutOutcome>() },
});

/** The environment that a rollout needs: a timer. */
export interface RolloutInit {
  /** Notifies the reference once after the delay, like the timer of a world. */
  readonly after: (delayMs: number, notify: Ref<void>) => unknown;
}

/**
 * Changes one system after the other, and checks each after a while. If one refuses, fails its check or does not
 * answer, all changed systems are changed back, the last one first. Only one rollout runs at a time; another waits
 * until it has ended.
 */
export const Rollout = component('rollout', {
  provides: { rollouts: Rollouts },
  requires: { sites: RolloutTargets },
  setup: ({ provides: { rollouts }, requires: { sites }, ref }, { after }: RolloutInit) => {
    const waiting: RolloutPlan[] = [];
    let running: Run | undefined;
    const next = (): void => {
      const plan = waiting.shift();
      if (plan === undefined) return;

      const later = (delayMs: number, act: () => void): void => void after(delayMs, ref(act));
      running = new Run(plan, sites, later, (outcome) => {
        running = undefined;
        rollouts.emit.ended(outcome);
        next();
      });

      running.begin();
    };

    rollouts.on.start((plan) => {
      waiting.push(plan);
      if (running === undefined) next();
    });

    sites.on.answered((answer) => running?.hear(answer));
  },
});

type Later = (delayMs: number, act: () => void) => void;
type Answered = (reason: string | undefined) => void;

class Run {
  readonly #plan: RolloutPlan;
  readonly #sites: InsideRequired<typeof RolloutTargets>;
  readonly #later: Later;
  readonly #end: (outcome: RolloutOutcome) => void;
  /** Systems that run the new version, or may run it. */
  readonly #changed: string[] = [];
  readonly #silent: string[] = [];
  #pending: { readonly kind: SiteRequest['kind']; readonly site: string; readonly then: Answered } | undefined;

  constructor(
    plan: RolloutPlan,
    sites: InsideRequired<typeof RolloutTargets>,
    later: Later,
    end: (outcome: RolloutOutcome) => void,
  ) {
    this.#plan = plan;
    this.#sites = sites;
    this.#later = later;
    this.#end = end;
  }

  begin(): void {
    this.#change(0);
  }

  hear({ kind, site, number, reason }: SiteAnswer): void {
    const pending = this.#pending;
    if (number !== this.#plan.number || kind !== pending?.kind || site !== pending.site) return;
    this.#pending = undefined;
    pending.then(reason);
  }

  #change(index: number): void {
    const site = this.#plan.sites[index];
    if (site === undefined) return this.#ended('done', '');
    this.#ask('change', site, (reason) => {
      // A system that did not answer may have made the change. One that refused did not.
      if (reason === undefined || reason === '') this.#changed.push(site);
      if (reason === '') this.#later(this.#plan.soakMs, () => this.#checkSite(index, site));
      else this.#undo(reason ?? 'it does not answer', site);
    });
  }

  #checkSite(index: number, site: string): void {
    this.#ask('look', site, (reason) => {
      if (reason === '') this.#change(index + 1);
      else this.#undo(reason ?? 'it does not answer', site);
    });
  }

  #undo(reason: string, cause: string): void {
    const site = this.#changed.pop();
    if (site === undefined) {
      this.#changed.push(...this.#silent);
      this.#ended(this.#silent.length === 0 ? 'undone' : 'stuck', `${cause}: ${reason}`);
      return;
    }
    this.#ask('undo', site, (refusal) => {
      if (refusal !== '') this.#silent.push(site);
      this.#undo(reason, cause);
    });
  }

  /** Asks until an answer arrives, up to the maximum number of attempts. `undefined` means no answer. */
  #ask(kind: SiteRequest['kind'], site: string, then: Answered): void {
    const { number, definition, from, to } = this.#plan;
    const pending = { kind, site, then };
    this.#pending = pending;

    const again = (tries: number): void => {
      if (this.#pending !== pending) return;
      if (tries > siteTriesMax) {
        this.#pending = undefined;
        then(undefined);
        return;
      }
      this.#sites.emit.ask({ kind, site, number, definition, from, to });
      this.#later(siteRetryMs, () => again(tries + 1));
    };

    again(1);
  }

  #ended(outcome: RolloutOutcome['outcome'], reason: string): void {
    this.#end({ number: this.#plan.number, outcome, reason, changed: this.#changed });
  }
}
