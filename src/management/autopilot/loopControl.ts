import { nameOfPeer } from '../../foundation/membership/index.ts';
import type { RecordClient } from '../../store/records/index.ts';
import { Governor } from './governor.ts';
import { type HostingLoopName, hostingLoops } from './hostingLoops.ts';
import { adviceGapMs, healingAdviceGapMs, hostingPolicyMs } from './limits.ts';
import { operatorRestraintOf, type Proposal } from './loop.ts';
import { quarantineLoop } from './loops/quarantine.ts';
import type { Settings } from './policy/settings.ts';
import type { LoopReport } from './port.ts';
import { activeIn } from './quarantine/quarantines.ts';
import { DecisionLog } from './records/decisionLog.ts';

export interface LoopControlHost {
  readonly name: string;
  readonly records: RecordClient;
  /** A monotonic clock, and the time since 1970. */
  nowMs(): number;
  wallMs(): number;
}

/** An action of a loop, with the figures that show the need. */
export interface LoopAction extends Pick<Proposal, 'action' | 'evidence'> {
  readonly loop: HostingLoopName;
}

/** Follows the policy for the loops of hosting: says whether one may act, and records its actions or its advice. */
export class LoopControl {
  readonly log: DecisionLog;
  readonly #host: LoopControlHost;
  readonly #governor: Governor;
  /** Until when each advice counts as a repetition. */
  readonly #advisedUntilMs = new Map<string, number>();
  #readMs = Number.NEGATIVE_INFINITY;

  constructor(host: LoopControlHost) {
    this.#host = host;
    this.#governor = new Governor(host.records, {});
    this.log = new DecisionLog(host.records, host.name, () => host.wallMs());
  }

  get settings(): Settings {
    return this.#governor.rules.settings;
  }

  /** Whether the policy was read. No loop acts before, because the defaults may allow more. */
  get isInformed(): boolean {
    return this.#governor.isInformed;
  }

  /** Reads the policy if that is due. */
  followPolicy(onChange: () => void = () => undefined): void {
    const nowMs = this.#host.nowMs();
    if (this.isInformed && nowMs - this.#readMs <= hostingPolicyMs) return;

    this.#readMs = nowMs;
    this.#governor.read(onChange);
  }

  /** Reads the policy and the holds now, before an action outside the system. `done` gets true if they are as known. */
  confirmPolicy(done: (isCurrent: boolean) => void): void {
    let hasChanged = false;

    this.#governor.read(
      () => {
        hasChanged = true;
      },
      (isRead) => done(isRead && !hasChanged),
    );
  }

  mayAct(loop: HostingLoopName): boolean {
    return this.isInformed && this.#restraintOf(loop) === undefined;
  }

  get mayQuarantine(): boolean {
    const { settings, held } = this.#governor.rules;
    const { axis, name } = quarantineLoop;
    return this.isInformed && operatorRestraintOf(settings.authority[axis], held.has(name)) === undefined;
  }

  isQuarantined = (name: string): boolean =>
    activeIn(this.#governor.rules.orders.quarantines).some(({ peer }) => nameOfPeer(peer) === name);

  isAdvising(loop: HostingLoopName): boolean {
    return this.#restraintOf(loop) === 'advises';
  }

  /** Records an action as advice, if its loop only advises and has not proposed it recently. */
  advise({ loop, action, evidence }: LoopAction): void {
    if (!this.isAdvising(loop)) return;

    const nowMs = this.#host.nowMs();
    for (const [key, untilMs] of this.#advisedUntilMs) if (nowMs >= untilMs) this.#advisedUntilMs.delete(key);

    const key = JSON.stringify(action);
    const isRepeated = this.#advisedUntilMs.has(key);
    this.#advisedUntilMs.set(key, nowMs + (hostingLoops[loop].axis === 'heal' ? healingAdviceGapMs : adviceGapMs));
    if (isRepeated) return;

    this.log.begin({ name: loop, ...hostingLoops[loop] }, { action, evidence, expected: {} }, 'advice', (open) => {
      // The failure that needs the advice may also have cost the store its leader.
      if (open === undefined) this.#advisedUntilMs.delete(key);
    });
  }

  /** Records an action that has taken effect. */
  record({ loop, action, evidence }: LoopAction): void {
    this.log.begin({ name: loop, ...hostingLoops[loop] }, { action, evidence, expected: {} }, 'done', () => undefined);
  }

  reportOf(name: HostingLoopName, passes: number, actions: number): LoopReport {
    return { name, ...hostingLoops[name], restraint: this.#restraintOf(name) ?? '', looks: passes, actions, held: {} };
  }

  #restraintOf(name: HostingLoopName): ReturnType<typeof operatorRestraintOf> {
    const { settings, held } = this.#governor.rules;
    return operatorRestraintOf(settings.authority[hostingLoops[name].axis], held.has(name));
  }
}
