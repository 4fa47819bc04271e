import { get, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { CheckRules } from '../../hosting/index.ts';
import { responseHeaderBytesMax } from '../links/index.ts';
import { connectTo, loopbackHosts } from '../machine/index.ts';
import { CookieJar } from './cookieJar.ts';
import { healthCheckMsMax, impliedCheckMsMax, impliedCheckMsMin } from './limits.ts';

export interface ProbeTarget {
  readonly app: string;
  readonly path: string;
  readonly port: number;
  readonly rules?: CheckRules | undefined;
  /** With `tcp`, a connection counts as a success. */
  readonly protocol?: 'tcp' | undefined;
  /** Whether 503 with `Retry-After` counts as a success. A restart would break the update that is under way. */
  readonly allowsMaintenance?: () => boolean;
  /** Whether a redirect to the URL of the check counts as `loopDetected`. */
  readonly refusesLoop?: boolean;
  /** For a port that is not on loopback. */
  readonly connect?: () => Promise<Socket | undefined>;
}

export interface ProbeResult {
  readonly status: number;
  readonly isReady: boolean;
}

export const noResponse = 0;
export const loopDetected = 508;

/** A program that works sends these to a client without a login, or with too many requests. */
const guardStatuses = [401, 429];
/** Frameworks refuse an unknown host name with these. */
const unknownHostStatuses = [400, 403, 421];
/** Most programs answer this without their database, if only with 404. */
const cheapPath = '/robots.txt';
const lenientRules: CheckRules = { domains: [], isExplicit: false, isStrict: false };

/** Sends the health checks of one process, under the host name that it accepts. */
export class HealthProbe {
  readonly #target: ProbeTarget;
  readonly #rules: CheckRules;
  #hosts = loopbackHosts;
  #hasPassed = false;
  /** The `Host` header after the first pass; undefined: the address of the instance. */
  #name: string | undefined;
  /** Whether a check that fails under the name is repeated under the address. */
  #canFallBack = false;
  readonly #cookies = new CookieJar();
  #timeoutMs = healthCheckMsMax;
  #lastStatus = noResponse;

  constructor(target: ProbeTarget) {
    this.#target = target;
    this.#rules = target.rules ?? lenientRules;
  }

  /** The loopback address at which the instance listens. */
  get host(): string {
    return this.#hosts[0]!;
  }

  async check(): Promise<ProbeResult> {
    const beganMs = performance.now();
    const result = await (this.#hasPassed ? this.#checkRunning() : this.#checkStarting());
    this.#hasPassed ||= result.isReady;
    this.#lastStatus = result.status;

    // A starting server may lose a request, so its first ones are given up soon.
    const leastMs = this.#hasPassed ? impliedCheckMsMin : healthCheckMsMax;
    const grownMs = Math.max(leastMs, 2 * (performance.now() - beganMs));
    if (!this.#rules.isExplicit) this.#timeoutMs = Math.min(grownMs, impliedCheckMsMax);

    return result;
  }

  /** Discards an earlier pass, because the connections have another protocol now. */
  reset(): void {
    this.#hasPassed = false;
    this.#name = undefined;
  }

  /** Whether the last check got any response, or another path gets one now. */
  async isAnswering(): Promise<boolean> {
    return this.#lastStatus !== noResponse || (await this.#statusUnder(this.#name, cheapPath)) !== noResponse;
  }

  /** Whether this status would have failed a new release. */
  isSuspicious(status: number): boolean {
    return this.#rules.isExplicit && this.#isFault(status);
  }

  async #checkStarting(): Promise<ProbeResult> {
    const { app } = this.#target;
    const { domains, isStrict, isExplicit } = this.#rules;
    const plain = resultOf(await this.#statusUnder(undefined));
    const isRefused = isClientError(plain.status);
    if (plain.status === noResponse || (domains.length === 0 && !isRefused)) return plain;

    const { name, status } = await this.#firstAccepted(domains.length > 0 ? domains : [`${app}.localhost`]);
    if (status >= 500) return isStrict ? resultOf(status) : plain;
    if (status === noResponse) return isStrict && isExplicit && isRefused ? resultOf(status) : plain;

    // Some programs hide the path of the check from visitors.
    if (isClientError(status) && plain.status < 400) return plain;
    if (isStrict && isExplicit && this.#isFault(status)) return { status, isReady: false };

    this.#name = name;
    this.#canFallBack = plain.isReady && !isExplicit;
    return resultOf(status);
  }

  async #checkRunning(): Promise<ProbeResult> {
    const named = resultOf(await this.#statusUnder(this.#name));
    if (named.isReady || this.#name === undefined || !this.#canFallBack) return named;

    // Checks of a slow page would keep a program with one worker busy.
    if (named.status === noResponse) this.#name = undefined;
    return resultOf(await this.#statusUnder(undefined));
  }

  /** Without `domains`, the name that visitors use is unknown, so a refused name is no fault. */
  #isFault(status: number): boolean {
    const isNameUnknown = this.#rules.domains.length === 0 && unknownHostStatuses.includes(status);
    return isClientError(status) && !guardStatuses.includes(status) && !isNameUnknown;
  }

  /** Returns the first name that the program does not refuse, or else the first one. */
  async #firstAccepted(names: readonly string[]): Promise<{ readonly name: string; readonly status: number }> {
    const refusals = [];
    for (const name of names) {
      const status = await this.#statusUnder(name);
      if (!this.#isFault(status)) return { name, status };
      refusals.push({ name, status });
    }
    return refusals[0]!;
  }

  /** Returns the status from the first loopback address that responds. */
  async #statusUnder(name: string | undefined, path = this.#target.path): Promise<number> {
    const cookies = this.#hasPassed && !this.#rules.isExplicit ? this.#cookies : undefined;
    const visit = { name, cookies, timeoutMs: this.#timeoutMs };

    for (const host of this.#hosts) {
      const status = await statusOf(host, { ...this.#target, path }, visit);
      if (status === noResponse) continue;

      this.#hosts = [host];
      return status;
    }
    return noResponse;
  }
}

export function isClientError(status: number): boolean {
  return status >= 400 && status < 500;
}

export function resultOf(status: number): ProbeResult {
  return { status, isReady: status !== noResponse && status < 500 };
}

interface Visit {
  readonly name: string | undefined;
  readonly cookies: CookieJar | undefined;
  readonly timeoutMs: number;
}

async function statusOf(host: string, target: ProbeTarget, { name, cookies, timeoutMs }: Visit): Promise<number> {
  const { port, path, protocol, connect = () => connectTo(host, port) } = target;
  const socket = await connect();
  if (socket === undefined) return noResponse;

  if (protocol === 'tcp') {
    socket.destroy();
    return 200;
  }

  return new Promise((resolve) => {
    const headers = {
      'user-agent': 'selfman-health-check',
      'x-forwarded-proto': 'https',
      ...(name !== undefined && { host: name }),
      ...(cookies?.header && { cookie: cookies.header }),
    };
    const limits = { maxHeaderSize: responseHeaderBytesMax };
    const request = get({ host, port, path, headers, ...limits, createConnection: () => socket }, (response) => {
      response.destroy();
      cookies?.store(response.headers['set-cookie']);

      if (target.refusesLoop && name !== undefined && leadsBackTo(`https://${name}${path}`, response))
        return resolve(loopDetected);

      const isInMaintenance = response.statusCode === 503 && response.headers['retry-after'] !== undefined;
      resolve(isInMaintenance && target.allowsMaintenance?.() ? 200 : (response.statusCode ?? 500));
    });

    request.setTimeout(timeoutMs, () => request.destroy());
    request.on('error', () => resolve(noResponse));
  });
}

/** A redirect that sets a cookie may end at its second visit. */
function leadsBackTo(url: string, { statusCode = 0, headers }: IncomingMessage): boolean {
  const { location } = headers;
  if (statusCode < 300 || statusCode > 399 || location === undefined || headers['set-cookie'] !== undefined)
    return false;

  return URL.canParse(location, url) && new URL(location, url).href === new URL(url).href;
}
