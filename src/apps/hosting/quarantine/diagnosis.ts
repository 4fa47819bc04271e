import {
  avoidedMs,
  controlMs,
  diagnosisRestMs,
  diagnosisRestMsMax,
  evacuationMsMax,
  followingErrorsShare,
  probeMsMax,
  probePassMs,
  probeRestartsMin,
  restartsMax,
  witnessesPerFailure,
} from '../limits.ts';
import type { ServiceHealth } from './serviceMonitor.ts';

/**
 * `evacuating`: the instances leave the peer. `control`: they must work elsewhere. `probing`: one more instance starts
 * on the peer. `confirmed`: that has failed too. `quarantined`: the next probe waits for the end of the quarantine.
 */
type Phase = 'evacuating' | 'control' | 'probing' | 'confirmed' | 'quarantined';

/** A peer on which a service has failed. */
export interface Suspicion {
  readonly peer: string;
  readonly failure: 'crashes' | 'unready' | 'errors';
  readonly errorsPerMs: number;
  readonly phase: Phase;
  readonly sinceMs: number;
}

export interface DiagnosisInput {
  readonly nowMs: number;
  /** Only of the peers that have instances. */
  readonly health: readonly ServiceHealth[];
  isQuarantined(peer: string): boolean;
  /** Whether the peer lacks processor time, which explains timeouts there. */
  isOverloaded(peer: string): boolean;
}

/**
 * Finds out by an experiment whether a peer causes the failures of one release of a service (QUAR-3). A bad release, a
 * poison request or an exhausted database follows the instances to other peers. A passing fault, or one of a single
 * process, does not hit the probe.
 */
export class Diagnosis {
  suspicion: Suspicion | undefined;
  /** The errors at other peers in this phase. */
  #errorsElsewhere = 0;
  /** Since when the service has worked on the suspected peer. */
  #workingSinceMs = 0;
  #restMs = diagnosisRestMs;
  #restsUntilMs = Number.NEGATIVE_INFINITY;

  advance(input: DiagnosisInput): void {
    const { nowMs } = input;
    if (this.suspicion === undefined) {
      if (nowMs >= this.#restsUntilMs) this.suspicion = suspicionIn(input);
      return;
    }

    this.#measure(this.suspicion, input);
    const phase = this.#nextPhase(this.suspicion, input);
    if (phase === this.suspicion.phase) return;
    if (phase === 'cleared') return this.#clear(nowMs);

    this.suspicion = { ...this.suspicion, phase, sinceMs: nowMs };
    this.#errorsElsewhere = 0;
    this.#workingSinceMs = nowMs;
  }

  #measure({ peer }: Suspicion, { health, nowMs }: DiagnosisInput): void {
    for (const one of health) if (one.peer !== peer) this.#errorsElsewhere += one.added.failures;

    const isWorking = health.some((one) => one.peer === peer && one.state === 'working');
    if (!isWorking) this.#workingSinceMs = nowMs;
  }

  #nextPhase(suspicion: Suspicion, { health, nowMs, isQuarantined, isOverloaded }: DiagnosisInput): Phase | 'cleared' {
    const { peer, phase } = suspicion;
    if (isQuarantined(peer)) return 'quarantined';

    const ageMs = nowMs - suspicion.sinceMs;
    const own = health.find((one) => one.peer === peer);
    const others = health.filter((one) => one !== own);
    if (isWidespread(others)) return 'cleared';

    const worksElsewhere = others.length > 0 && others.every(({ state }) => state !== 'starting');
    switch (phase) {
      case 'evacuating':
        if (own === undefined && worksElsewhere) return 'control';
        return ageMs < evacuationMsMax ? phase : 'cleared';
      case 'control':
        if (this.#haveErrorsFollowed(suspicion)) return 'cleared';
        return ageMs < controlMs ? phase : 'probing';
      case 'probing':
        if (isOverloaded(peer)) return 'cleared';
        if (worksElsewhere && own !== undefined && hasProbeFailed(own)) return 'confirmed';
        return ageMs < probeMsMax && nowMs - this.#workingSinceMs < probePassMs ? phase : 'cleared';
      case 'confirmed':
        return ageMs < avoidedMs ? phase : 'cleared';
      case 'quarantined':
        return own === undefined ? 'probing' : 'cleared';
    }
  }

  /** Compares rates, because the same errors are a smaller share among the requests of other peers. */
  #haveErrorsFollowed({ failure, errorsPerMs }: Suspicion): boolean {
    return failure === 'errors' && this.#errorsElsewhere > followingErrorsShare * errorsPerMs * controlMs;
  }

  #clear(nowMs: number): void {
    this.suspicion = undefined;
    this.#restsUntilMs = nowMs + this.#restMs;
    this.#restMs = Math.min(2 * this.#restMs, diagnosisRestMsMax);
  }
}

/** An instance that crashes is replaced anyway. Others are moved only if the release works on another peer. */
function suspicionIn({ health, nowMs, isQuarantined }: DiagnosisInput): Suspicion | undefined {
  for (const { peer, restarts, errorsPerMs, failure: lasting } of health) {
    const failure = restarts >= restartsMax ? 'crashes' : lasting;
    if (failure === undefined || isQuarantined(peer)) continue;

    const others = health.filter((one) => one.peer !== peer);
    const mayMove = failure === 'crashes' || others.some(({ state }) => state === 'working');
    if (mayMove && !isWidespread(others)) return { peer, failure, errorsPerMs, phase: 'evacuating', sinceMs: nowMs };
  }

  return undefined;
}

function isWidespread(others: readonly ServiceHealth[]): boolean {
  const troubled = others.filter(({ state }) => state === 'troubled').length;
  const working = others.filter(({ state }) => state === 'working').length;
  return troubled > 0 && working <= witnessesPerFailure * troubled;
}

function hasProbeFailed({ failure, restarts }: ServiceHealth): boolean {
  return failure !== undefined || restarts >= probeRestartsMin;
}
