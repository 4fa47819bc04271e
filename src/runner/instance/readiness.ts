import { get } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import {
  answerMsMax,
  failuresMax,
  faultyMsMax,
  lookMs,
  responseHeaderBytesMax,
  startLookMs,
  workerMs,
} from '../limits.ts';
import { listeningPorts, loopbackHosts } from './ports.ts';
import type { ProcessGroup } from './processGroup.ts';

/** An instance that is asked whether it answers. */
export interface Asked {
  /** Empty for one without requests. */
  readonly path: string;
  readonly port: number;
  readonly group: ProcessGroup;
  /** One that is not ready after this time has failed to start. */
  readonly startMsMax: number;
  /** One that was ready, and then does not answer at all for so long, hangs. */
  readonly hungMsMax: number;
}

/**
 * Asks an instance again and again whether it answers, and tells each result. Resolves only if it does not start, or hangs:
 * with the reason. A wrong or slow answer later takes it out of the routes, and does not end it.
 */
export async function readiness(
  { path, port, group, startMsMax, hungMsMax }: Asked,
  tell: (isReady: boolean, problem: string, host: string) => void,
): Promise<string> {
  const beganMs = performance.now();
  let [wasReady, failures, answeredMs] = [false, 0, beganMs];
  const start = new Start(path, port, group, startMsMax);
  let hosts = loopbackHosts;
  while (!group.hasEnded) {
    const workerStatus = performance.now() - beganMs > workerMs ? 200 : 0;
    const { status, host } =
      path === '' ? { status: workerStatus, host: hosts[0]! } : await firstStatus(hosts, port, path);
    if (status > 0) hosts = [host];
    const isReady = status > 0 && status < 500;
    failures = isReady ? 0 : failures + 1;
    if (status > 0) answeredMs = performance.now();
    if (isReady) tell(true, '', host);
    else if (wasReady && failures >= failuresMax) tell(false, `it does not answer ${path}`, host);
    wasReady ||= isReady;
    const problem = wasReady ? undefined : start.problem(status);
    if (problem !== undefined) return problem;
    const isHung = wasReady && failures >= failuresMax && performance.now() - answeredMs > hungMsMax;
    if (isHung) return `it did not answer ${path} for ${hungMsMax / 1_000} s`;
    await pause(wasReady ? lookMs : startLookMs);
  }
  // The end of its processes says more.
  return new Promise(() => undefined);
}

/** An instance that has not been ready yet. */
class Start {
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

  /** Why it will not become ready. `status`: that of its last answer; 0 without one. 503 means that it needs time. */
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

/** Returns the status at the first of the hosts that answers. */
async function firstStatus(hosts: readonly string[], port: number, path: string) {
  for (const host of hosts) {
    const status = await statusOf(host, port, path);
    if (status > 0) return { status, host };
  }
  return { status: 0, host: hosts[0]! };
}

/** The status with which an instance answers; 0 if it does not. */
function statusOf(host: string, port: number, path: string): Promise<number> {
  return new Promise((resolve) => {
    const headers = { 'x-forwarded-proto': 'https' };
    const limits = { timeout: answerMsMax, maxHeaderSize: responseHeaderBytesMax };
    const asked = get({ host, port, path, headers, ...limits }, (answer) => {
      answer.destroy();
      resolve(answer.statusCode ?? 500);
    });
    asked.on('timeout', () => asked.destroy());
    asked.on('error', () => resolve(0));
  });
}
