import { setTimeout as pause } from 'node:timers/promises';
import { listeningPorts, type ProcessGroup } from '../machine/index.ts';
import { HealthProbe, isClientError, noResponse, type ProbeTarget, resultOf } from './healthProbe.ts';
import {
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

export interface HealthCheck extends ProbeTarget {
  /** Empty for a worker, which serves no requests. */
  readonly path: string;
  readonly group: ProcessGroup;
  /** The start has failed if the instance is not ready after this time. */
  readonly startMsMax: number;
  /** An instance that was ready counts as hung after this time without any response. */
  readonly hungMsMax: number;
}

export type CheckRequest = Omit<HealthCheck, 'port'>;
export type OnCheck = (isReady: boolean, problem: string) => void;

/**
 * Runs health checks periodically and reports each result. Resolves with the reason only if the instance fails to start
 * or hangs. Later failed or slow checks take it out of the routes, but do not stop it.
 */
export async function runHealthChecks(
  check: HealthCheck,
  onResult: (isReady: boolean, problem: string, host: string) => void,
): Promise<string> {
  const { path, port, group, startMsMax, hungMsMax } = check;
  const beganMs = performance.now();
  let wasReady = false;
  let failures = 0;
  let respondedMs = beganMs;
  const start = new StartupCheck(path, port, group, startMsMax);
  const probe = new HealthProbe(check);

  while (!group.hasEnded) {
    const workerStatus = performance.now() - beganMs > workerMs ? 200 : noResponse;
    const { status, isReady } = path === '' ? resultOf(workerStatus) : await probe.check();
    const { host } = probe;

    failures = isReady ? 0 : failures + 1;
    if (status > 0) respondedMs = performance.now();

    const answer = status === noResponse ? `it does not answer ${path}` : `it answers ${path} with status ${status}`;
    if (isReady) onResult(true, probe.isSuspicious(status) ? answer : '', host);
    else if (wasReady && failures >= failuresMax) onResult(false, answer, host);
    wasReady ||= isReady;

    const problem = wasReady ? undefined : start.problem(status);
    if (problem !== undefined) return problem;

    const isHung = wasReady && failures >= failuresMax && performance.now() - respondedMs > hungMsMax;
    if (isHung) return `it did not answer ${path} for ${hungMsMax / 1_000} s`;

    const isQuick = status === noResponse && performance.now() - beganMs < quickStartMs;
    await pause(wasReady ? healthCheckMs : isQuick ? firstCheckMs : startupCheckMs);
  }

  // The exit of its processes gives a better reason.
  return new Promise(() => undefined);
}

/** Decides whether an instance that has never been ready has failed to start. */
class StartupCheck {
  readonly #path: string;
  readonly #port: number;
  readonly #group: ProcessGroup;
  readonly #msMax: number;
  readonly #beganMs = performance.now();
  #faultyMs = Number.POSITIVE_INFINITY;
  #scanned: { readonly ports: readonly number[]; readonly atMs: number } = { ports: [], atMs: this.#beganMs };

  constructor(path: string, port: number, group: ProcessGroup, msMax: number) {
    this.#msMax = msMax;
    this.#path = path;
    this.#port = port;
    this.#group = group;
  }

  /**
   * Returns why it will not become ready. `status` is that of its last response, or 0 without one. 503 means that it
   * needs more time.
   */
  problem(status: number): string | undefined {
    const nowMs = performance.now();
    if (nowMs - this.#scanned.atMs >= portScanMs) this.#scanned = { ports: listeningPorts(this.#group), atMs: nowMs };

    const others = this.#scanned.ports;
    const isFaulty = status === 0 ? others.length > 0 && !others.includes(this.#port) : status !== 503;
    this.#faultyMs = isFaulty ? Math.min(this.#faultyMs, nowMs) : Number.POSITIVE_INFINITY;

    if (isClientError(status))
      return nowMs - this.#faultyMs > Math.min(refusedMsMax, this.#msMax)
        ? `it answers ${this.#path} with status ${status}. Set check to a path that succeeds under the domain of the service`
        : undefined;

    if (nowMs - this.#faultyMs > faultyMsMax)
      return status === 0
        ? `it listens on port ${others.join(' and ')}, and not on PORT, which is ${this.#port}`
        : `it answers ${this.#path} with status ${status}`;

    if (nowMs - this.#beganMs <= this.#msMax) return undefined;

    const isMute = status === noResponse && others.includes(this.#port);
    const advice = isMute ? '. If it listens, but not for HTTP, set protocol: tcp' : '';
    return `it did not answer ${this.#path} within ${this.#msMax / 1_000} s. If it needs longer, set start_timeout in selfman.yaml${advice}`;
  }
}
