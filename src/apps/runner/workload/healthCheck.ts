import { setTimeout as pause } from 'node:timers/promises';
import { listeningPorts, type ProcessGroup } from '../machine/index.ts';
import type { CheckHost } from './checkHost.ts';
import { HealthProbe, isClientError, noResponse, type ProbeTarget } from './healthProbe.ts';
import { ImpliedWatch } from './impliedCheck.ts';
import {
  calmCheckMs,
  failuresMax,
  faultyMsMax,
  firstCheckMs,
  healthCheckMs,
  portScanMs,
  quickStartMs,
  refusedMsMax,
  startupCheckMs,
  workerMs,
} from './limits.ts';
import { StartDeadline, symptomOf } from './startDeadline.ts';

export interface HealthCheck extends ProbeTarget {
  /** Empty for a worker, which serves no requests. */
  readonly path: string;
  readonly group: ProcessGroup;
  readonly host: CheckHost;
  /** The time for its first start to become ready, unless the file sets one. */
  readonly startMsMax: number;
  /** With an explicit check, an instance that was ready counts as hung after this time without any response. */
  readonly hungMsMax: number;
}

export type CheckRequest = Omit<HealthCheck, 'port'>;
export type OnCheck = (isReady: boolean, problem: string) => void;

/** Reports each result, with the address that responds. Resolves with the reason only if the instance fails to start or hangs. */
export async function runHealthChecks(
  check: HealthCheck,
  onResult: (isReady: boolean, problem: string, host: string) => void,
): Promise<string> {
  const probe = new HealthProbe(check);
  const report: OnCheck = (isReady, problem) => onResult(isReady, problem, probe.host);
  const reason = await (check.path === '' ? watchWorker(check, report) : watchServer(check, probe, report));

  // The exit of its processes gives a better reason.
  return reason ?? new Promise(() => undefined);
}

async function watchWorker({ group }: HealthCheck, onResult: OnCheck): Promise<undefined> {
  await pause(workerMs);
  if (!group.hasEnded) onResult(true, '');

  return undefined;
}

async function watchServer(check: HealthCheck, probe: HealthProbe, onResult: OnCheck): Promise<string | undefined> {
  const { path, group, host, rules } = check;
  const beganMs = performance.now();
  const deadline = new StartDeadline(host);
  const start = new StartupCheck(check, deadline.factor);

  while (!group.hasEnded) {
    const { status, isReady } = await probe.check();
    if (group.hasEnded) break;
    if (isReady)
      return rules?.isExplicit ? watchExplicit(check, probe, onResult, status) : watchImplied(check, probe, onResult);

    const answer = answerText(path, status);
    const problem = start.problem(status);
    const mayAdmit = !rules?.isExplicit && deadline.mayAdmit(problem !== undefined);
    if (mayAdmit && (await probe.isAnswering())) return watchImplied(check, probe, onResult, answer);

    const symptom = status === noResponse && start.hasOtherPort ? 'faulty' : symptomOf(status);
    if (problem !== undefined && !(await deadline.canContinue(symptom, answer))) return problem;

    const isQuick = status === noResponse && performance.now() - beganMs < quickStartMs;
    await pause(isQuick ? firstCheckMs : startupCheckMs);
  }

  return undefined;
}

function watchImplied(
  { path, protocol, host, group }: HealthCheck,
  probe: HealthProbe,
  onResult: OnCheck,
  problem?: string,
): Promise<string | undefined> {
  const run = async (): Promise<string | undefined> => {
    const { status, isReady } = await probe.check();
    return isReady ? undefined : answerText(path, status);
  };
  const calmMs = protocol === 'tcp' ? healthCheckMs : calmCheckMs;
  const check = {
    run,
    isAnswering: () => probe.isAnswering(),
    intervalMs: healthCheckMs,
    calmMs,
    retries: failuresMax,
  };

  return new ImpliedWatch(check, { host, group, onResult }).run(problem);
}

/** Failed or slow checks take the instance out of the routes, but only a lack of responses stops it. */
async function watchExplicit(
  { path, group, hungMsMax }: HealthCheck,
  probe: HealthProbe,
  onResult: OnCheck,
  firstStatus: number,
): Promise<string | undefined> {
  let result = { status: firstStatus, isReady: true };
  let failures = 0;
  let respondedMs = performance.now();

  while (!group.hasEnded) {
    const { status, isReady } = result;
    failures = isReady ? 0 : failures + 1;
    if (status !== noResponse) respondedMs = performance.now();

    if (isReady) onResult(true, probe.isSuspicious(status) ? answerText(path, status) : '');
    else if (failures >= failuresMax) onResult(false, answerText(path, status));

    const isHung = failures >= failuresMax && performance.now() - respondedMs > hungMsMax;
    if (isHung) return `it did not answer ${path} for ${hungMsMax / 1_000} s`;

    await pause(healthCheckMs);
    if (!group.hasEnded) result = await probe.check();
  }

  return undefined;
}

function answerText(path: string, status: number): string {
  return status === noResponse ? `it does not answer ${path}` : `it answers ${path} with status ${status}`;
}

/** Decides whether an instance that has never been ready has missed a deadline. */
class StartupCheck {
  readonly #path: string;
  readonly #port: number;
  readonly #group: ProcessGroup;
  readonly #msMax: number;
  readonly #factor: number;
  readonly #beganMs = performance.now();
  #faultyMs = Number.POSITIVE_INFINITY;
  #scanned: { readonly ports: readonly number[]; readonly atMs: number } = { ports: [], atMs: this.#beganMs };

  /** `factor` extends the default deadlines. */
  constructor({ path, port, group, host, startMsMax }: HealthCheck, factor: number) {
    this.#msMax = host.startTimeoutMs ?? factor * startMsMax;
    this.#factor = factor;
    this.#path = path;
    this.#port = port;
    this.#group = group;
  }

  get hasOtherPort(): boolean {
    const { ports } = this.#scanned;
    return ports.length > 0 && !ports.includes(this.#port);
  }

  /**
   * Returns why it will not become ready. `status` is that of its last response, or 0 without one. 503 means that it
   * needs more time.
   */
  problem(status: number): string | undefined {
    const nowMs = performance.now();
    if (nowMs - this.#scanned.atMs >= portScanMs) this.#scanned = { ports: listeningPorts(this.#group), atMs: nowMs };

    const others = this.#scanned.ports;
    const isFaulty = status === 0 ? this.hasOtherPort : status !== 503;
    this.#faultyMs = isFaulty ? Math.min(this.#faultyMs, nowMs) : Number.POSITIVE_INFINITY;

    if (isClientError(status))
      return nowMs - this.#faultyMs > Math.min(this.#factor * refusedMsMax, this.#msMax)
        ? `it answers ${this.#path} with status ${status}. Set check to a path that succeeds under the domain of the service`
        : undefined;

    if (nowMs - this.#faultyMs > this.#factor * faultyMsMax)
      return status === 0
        ? `it listens on port ${others.join(' and ')}, and not on PORT, which is ${this.#port}`
        : `it answers ${this.#path} with status ${status}`;

    if (nowMs - this.#beganMs <= this.#msMax) return undefined;

    const isMute = status === noResponse && others.includes(this.#port);
    const advice = isMute ? '. If it listens, but not for HTTP, set protocol: tcp' : '';
    return `it did not answer ${this.#path} within ${this.#msMax / 1_000} s. If it needs longer, set start_timeout in selfman.yaml${advice}`;
  }
}
