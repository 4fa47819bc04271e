import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Container, ContainerCheck } from '../../../hosting/index.ts';
import {
  type CheckRequest,
  failuresMax,
  HealthProbe,
  healthCheckMs,
  loopDetected,
  noResponse,
  type OnCheck,
  startupCheckMs,
  workerMs,
} from '../../workload/index.ts';
import type { ImageConfig } from './images/manifest.ts';
import {
  awaitedPortMsMax,
  checkDefaults,
  firstCheckMsMin,
  httpAttemptsMax,
  listenMsMax,
  portPollMs,
  startingCheckMs,
  unhealthyMsMax,
} from './limits.ts';

/** A running container, as its health checks see it. */
export interface CheckedContainer {
  readonly settings: Container;
  readonly config: ImageConfig;
  /** Whether it gets HTTP requests at `settings.port`. */
  readonly servesRequests: boolean;
  /** See `Assignment`. */
  readonly awaitedPorts: readonly number[] | undefined;
  /** The file sets `start_timeout`. */
  readonly hasStartTimeout: boolean;
  /** Returns the ports on which it listens. Unless `isUrgent`, they may be some seconds old. */
  readPorts(isUrgent?: boolean): Promise<readonly number[]>;
  connect(): Promise<Socket | undefined>;
  onHttpResponse(): void;
  expand(template: string): string;
  /** Runs a command in it. Returns why that has failed; undefined after a success. */
  test(words: readonly string[], timeoutMs: number): Promise<string | undefined>;
}

interface Probe {
  /** Returns why the container does not work; undefined if it does. */
  run(): Promise<string | undefined>;
  readonly startingMs: number;
  readonly intervalMs: number;
  readonly retries: number;
  /** For how long it may fail at the start. */
  readonly patienceMs: number;
}

/** RabbitMQ opens these long before its own. */
const erlangPorts = [4369, 25_672];

/** Reports each result. Resolves with the reason only if the container fails to start, or stays unhealthy. */
export async function runContainerChecks(
  container: CheckedContainer,
  request: CheckRequest,
  onResult: OnCheck,
): Promise<string> {
  const { group } = request;
  const probe = probeFor(container, request);
  await awaitPorts(container, probe, request, onResult);

  const problem = await startProblem(container, probe, request, onResult);
  if (problem !== undefined) return problem;

  let failures = 0;
  let healthyMs = performance.now();

  for (await pause(probe.intervalMs); !group.hasEnded; await pause(probe.intervalMs)) {
    const failure = await probe.run();
    if (group.hasEnded) break;

    failures = failure === undefined ? 0 : failures + 1;
    if (failures < probe.retries) healthyMs = performance.now();
    if (failure === undefined || failures >= probe.retries) onResult(failure === undefined, failure ?? '');
    if (performance.now() - healthyMs > unhealthyMsMax) return `for ${unhealthyMsMax / 60_000} minutes ${failure}`;
  }

  // The exit of its processes gives a better reason.
  return new Promise(() => undefined);
}

/**
 * The entry points of databases first run a server that only they can reach, on which the usual checks pass. Any other
 * container waits for at most one interval, as with Docker.
 */
async function awaitPorts(
  container: CheckedContainer,
  probe: Probe,
  { group, rules }: CheckRequest,
  onResult: OnCheck,
): Promise<void> {
  const { settings, config, awaitedPorts, readPorts } = container;
  if (awaitedPorts === undefined || settings.port !== undefined) return;

  const isAwaited = (port: number): boolean =>
    awaitedPorts.length > 0 ? awaitedPorts.includes(port) : !erlangPorts.includes(port);
  const [option] = settings.command?.filter((word, index) => index > 0 || word !== config.Cmd?.[0]) ?? [];
  const isServer = awaitedPorts.length > 0 || (settings.image!.ports.length > 0 && (option?.startsWith('-') ?? true));

  // Only a new release waits for long, or a server without a port would delay each failover.
  const endMs =
    performance.now() + (isServer && rules?.isNew ? awaitedPortMsMax : Math.min(probe.intervalMs, listenMsMax));
  while (!(await readPorts()).some(isAwaited) && !group.hasEnded && performance.now() < endMs) {
    onResult(false, `it does not listen${awaitedPorts.length > 0 ? ` on port ${awaitedPorts.join(' or ')}` : ''}`);
    await pause(portPollMs);
  }
}

async function startProblem(
  { settings: { port }, hasStartTimeout, readPorts }: CheckedContainer,
  probe: Probe,
  { group, startMsMax, rules }: CheckRequest,
  onResult: OnCheck,
): Promise<string | undefined> {
  const beganMs = performance.now();
  let listeningMs = Number.POSITIVE_INFINITY;

  while (!group.hasEnded) {
    const ports = await readPorts();
    const isDeaf = port !== undefined && !ports.includes(port);
    const failure = isDeaf ? deafText(port, ports) : await probe.run();

    // Services that wait for this one must find its ports.
    if (failure === undefined) await readPorts(true);
    if (group.hasEnded) break;

    onResult(failure === undefined, failure ?? '');
    if (failure === undefined) break;

    const nowMs = performance.now();
    if (ports.length > 0 && !isDeaf && rules?.isStrict) listeningMs = Math.min(listeningMs, nowMs);

    const patienceMs = Math.max(firstCheckMsMin, probe.patienceMs);
    const defaultEndMs = Math.min(listeningMs + patienceMs, beganMs + Math.max(startMsMax, patienceMs));
    if (nowMs > (hasStartTimeout ? beganMs + startMsMax : defaultEndMs))
      return `after ${Math.round((nowMs - beganMs) / 1_000)} s ${failure}. If it needs longer, set start_timeout`;

    // A check may be expensive, and must not slow a long start down.
    await pause(isDeaf ? portPollMs : Math.min(probe.intervalMs, probe.startingMs + (nowMs - beganMs) / 10));
  }

  return undefined;
}

function deafText(port: number, ports: readonly number[]): string {
  return `it does not listen on 0.0.0.0:${port}${ports.length === 0 ? '' : `, but on port ${ports.join(' and ')}`}`;
}

function probeFor(container: CheckedContainer, request: CheckRequest): Probe {
  const command = request.rules?.isExplicit ? undefined : commandProbe(container);
  if (!container.servesRequests) return command ?? portProbe(container);

  return command ? withHttpAttempts(command, container, request) : requestProbe(container, request);
}

/** The port for requests may be a guess, and a command does not show which protocol it has. */
function withHttpAttempts(command: Probe, container: CheckedContainer, request: CheckRequest): Probe {
  let attempts = httpAttemptsMax;
  const onHttpResponse = (): void => {
    attempts = 0;
    container.onHttpResponse();
  };
  const http = requestProbe({ ...container, onHttpResponse }, request);

  const run = async (): Promise<string | undefined> => {
    const failure = await command.run();
    if (failure === undefined && attempts-- > 0) void http.run();

    return failure;
  };

  return { ...command, run };
}

function commandProbe({ settings: { check = {} }, config, expand, test }: CheckedContainer): Probe | undefined {
  const { Test = [], Interval = 0, Timeout = 0, StartPeriod = 0, Retries = 0 } = config.Healthcheck ?? {};
  const [form, ...rest] = check.test?.map(expand) ?? Test;
  if (form !== 'CMD' && form !== 'CMD-SHELL') return undefined;

  const ofImage = {
    intervalMs: Interval / 1e6,
    timeoutMs: Timeout / 1e6,
    startPeriodMs: StartPeriod / 1e6,
    retries: Retries,
  };
  const settingOf = (name: Exclude<keyof ContainerCheck, 'test'>): number =>
    check[name] || ofImage[name] || checkDefaults[name];
  const words = form === 'CMD' ? rest : [...(config.Shell?.length ? config.Shell : ['/bin/sh', '-c']), ...rest];

  return {
    run: () => test(words, settingOf('timeoutMs')).then((problem) => problem && `its health check fails: ${problem}`),
    startingMs: startingCheckMs,
    intervalMs: Math.max(startingCheckMs, settingOf('intervalMs')),
    retries: settingOf('retries'),
    patienceMs: settingOf('startPeriodMs') + settingOf('retries') * settingOf('intervalMs'),
  };
}

const ownTiming = { startingMs: startupCheckMs, intervalMs: healthCheckMs, retries: failuresMax, patienceMs: 0 };

function requestProbe({ settings, connect, onHttpResponse }: CheckedContainer, request: CheckRequest): Probe {
  let hasPassed = false;
  const allowsMaintenance = (): boolean => !request.rules?.isExplicit && (hasPassed || !request.rules?.isStrict);

  // A service with a port for TLS rightly sends its visitors there.
  const { isStrict = false, domains = [] } = request.rules ?? {};
  const refusesLoop = isStrict && domains.length > 0 && settings.tlsPort === undefined;
  const probe = new HealthProbe({ ...request, port: settings.port!, connect, allowsMaintenance, refusesLoop });

  const run = async (): Promise<string | undefined> => {
    const { status, isReady } = await probe.check();
    if (status !== noResponse) onHttpResponse();

    hasPassed ||= isReady;
    if (isReady) return undefined;
    if (status === loopDetected)
      return `it redirects ${request.path} to itself. Selfman ends TLS, so let it serve plain HTTP or trust X-Forwarded-Proto`;

    return status === noResponse
      ? `it listens on port ${settings.port}, but does not answer HTTP requests for ${request.path}`
      : `it answers ${request.path} with status ${status}`;
  };

  return { ...ownTiming, run };
}

/** With a command of its own, the image of a server may well be a worker. */
function portProbe({ settings: { image, command = [] }, readPorts }: CheckedContainer): Probe {
  const isServer = image!.ports.length > 0 && (command[0]?.startsWith('-') ?? true);
  let endMs = performance.now() + (isServer ? listenMsMax : workerMs);

  const run = async (): Promise<string | undefined> => {
    if (performance.now() < endMs && (await readPorts()).length > 0) endMs = 0;
    return performance.now() > endMs ? undefined : 'it does not listen';
  };

  return { ...ownTiming, run };
}
