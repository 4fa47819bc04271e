import { get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import {
  failuresMax,
  faultyMsMax,
  healthCheckMs,
  healthCheckMsMax,
  responseHeaderBytesMax,
  startupCheckMs,
  workerMs,
} from '../limits.ts';
import { listeningPorts, loopbackHosts } from './ports.ts';
import type { ProcessGroup } from './processGroup.ts';

export interface HealthCheck {
  /** Empty for a worker, which serves no requests. */
  readonly path: string;
  readonly port: number;
  readonly group: ProcessGroup;
  /** The start has failed if the instance is not ready after this time. */
  readonly startMsMax: number;
  /** An instance that was ready counts as hung after this time without any response. */
  readonly hungMsMax: number;
}

/**
 * Runs health checks periodically and reports each result. Resolves with the reason only if the instance fails to start
 * or hangs. Later failed or slow checks take it out of the routes, but do not stop it.
 */
export async function runHealthChecks(
  { path, port, group, startMsMax, hungMsMax }: HealthCheck,
  onResult: (isReady: boolean, problem: string, host: string) => void,
): Promise<string> {
  const beganMs = performance.now();
  let wasReady = false;
  let failures = 0;
  let respondedMs = beganMs;
  const start = new StartupCheck(path, port, group, startMsMax);
  let hosts = loopbackHosts;

  while (!group.hasEnded) {
    const workerStatus = performance.now() - beganMs > workerMs ? 200 : 0;
    const { status, host } =
      path === '' ? { status: workerStatus, host: hosts[0]! } : await firstStatus(hosts, port, path);
    if (status > 0) hosts = [host];

    const isReady = status > 0 && status < 500;
    failures = isReady ? 0 : failures + 1;
    if (status > 0) respondedMs = performance.now();
    if (isReady) onResult(true, '', host);
    else if (wasReady && failures >= failuresMax) onResult(false, `it does not answer ${path}`, host);
    wasReady ||= isReady;

    const problem = wasReady ? undefined : start.problem(status);
    if (problem !== undefined) return problem;

    const isHung = wasReady && failures >= failuresMax && performance.now() - respondedMs > hungMsMax;
    if (isHung) return `it did not answer ${path} for ${hungMsMax / 1_000} s`;
    await pause(wasReady ? healthCheckMs : startupCheckMs);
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
    const others = listeningPorts(this.#group);
    const isFaulty = status === 0 ? others.length > 0 && !others.includes(this.#port) : status !== 503;
    this.#faultyMs = isFaulty ? Math.min(this.#faultyMs, nowMs) : Number.POSITIVE_INFINITY;

    if (nowMs - this.#faultyMs > faultyMsMax)
      return status === 0
        ? `it listens on port ${others.join(' and ')}, and not on PORT, which is ${this.#port}`
        : `it answers ${this.#path} with status ${status}`;

    return nowMs - this.#beganMs > this.#msMax
      ? `it did not answer ${this.#path} within ${this.#msMax / 1_000} s. If it needs longer, set start_timeout in selfman.yaml`
      : undefined;
  }
}

/** Returns the status from the first host that responds. */
async function firstStatus(hosts: readonly string[], port: number, path: string) {
  for (const host of hosts) {
    const status = await statusOf(host, port, path);
    if (status > 0) return { status, host };
  }
  return { status: 0, host: hosts[0]! };
}

/** Sends one health check. Returns the status, or 0 without a response. */
function statusOf(host: string, port: number, path: string): Promise<number> {
  return new Promise((resolve) => {
    const headers = { 'x-forwarded-proto': 'https' };
    const limits = { timeout: healthCheckMsMax, maxHeaderSize: responseHeaderBytesMax };
    const request = get({ host, port, path, headers, ...limits }, (response) => {
      response.destroy();
      resolve(response.statusCode ?? 500);
    });

    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(0));
  });
}
