import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { Container, ContainerCheck } from '../../../hosting/index.ts';
import { rangesOf, textOfRange } from '../../../hosting/service/index.ts';
import {
  type CheckRequest,
  calmCheckMs,
  failuresMax,
  HealthProbe,
  healthCheckMs,
  type ImpliedCheck,
  ImpliedWatch,
  loopDetected,
  noResponse,
  type OnCheck,
  refusalMsMax,
  StartDeadline,
  type Symptom,
  startupCheckMs,
  symptomOf,
  tlsAttemptsMax,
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
  /** Returns the ports on which it listens. Unless `isUrgent`, they may be some seconds old. */
  readPorts(isUrgent?: boolean): Promise<readonly number[]>;
  connect(): Promise<Socket | undefined>;
  onHttpResponse(): void;
  expand(template: string): string;
  /** Runs a command in it. Returns why that has failed; undefined after a success. */
  test(words: readonly string[], timeoutMs: number): Promise<string | undefined>;
}

interface Probe extends ImpliedCheck {
  /** Who wrote the check. */
  readonly origin: 'file' | 'image' | 'default';
  /** Returns how the last run has failed. */
  symptom(): Promise<Symptom>;
  readonly startingMs: number;
  /** For how long it may fail at the start. */
  readonly patienceMs: number;
}

/** `admitted`: it gets requests although it fails its implied check. */
type StartOutcome =
  | { readonly kind: 'passed' | 'ended'; readonly problem?: undefined }
  | { readonly kind: 'admitted' | 'failed'; readonly problem: string };

/** What shells and runc say of a program that is missing. Many checks end in `|| exit 1`, which hides the code. */
const cannotRun =
  /exit code 12[67]\b|: (command )?not found$|executable file not found|exec\b.*(no such file|permission denied)/;

const timeoutAdvice = 'If it needs longer, set start_timeout';
const imageCheckAdvice = `${timeoutAdvice}. If the check of its image is wrong, set check, or in a Compose file healthcheck: { disable: true }`;

const badRequest = 400;

/** RabbitMQ opens these long before its own. */
const erlangPorts = [4369, 25_672];

/** Reports each result. Resolves with the reason only if the container fails to start, or stays unhealthy. */
export async function runContainerChecks(
  container: CheckedContainer,
  request: CheckRequest,
  onResult: OnCheck,
): Promise<string> {
  const { group, host } = request;
  const probe = probeFor(container, request);
  await awaitPorts(container, probe, request, onResult);

  const start = await awaitStart(container, probe, request, onResult);
  if (start.kind === 'failed') return start.problem;

  const reason =
    probe.origin === 'file'
      ? await watchExplicit(probe, request, onResult)
      : await new ImpliedWatch(probe, { host, group, onResult }).run(start.problem);

  // The exit of its processes gives a better reason.
  return reason ?? new Promise(() => undefined);
}

async function watchExplicit(probe: Probe, { group }: CheckRequest, onResult: OnCheck): Promise<string | undefined> {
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

  return undefined;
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

  const ranges = rangesOf(awaitedPorts.map((published) => ({ published })));
  const awaitedText = ranges.map(({ published, count }) => textOfRange(published, count)).join(' or ');

  // Only a new release waits for long, or a server without a port would delay each failover.
  const endMs =
    performance.now() + (isServer && rules?.isNew ? awaitedPortMsMax : Math.min(probe.intervalMs, listenMsMax));
  while (!(await readPorts()).some(isAwaited) && !group.hasEnded && performance.now() < endMs) {
    onResult(false, `it does not listen${awaitedPorts.length > 0 ? ` on port ${awaitedText}` : ''}`);
    await pause(portPollMs);
  }
}

async function awaitStart(
  { settings: { port }, readPorts }: CheckedContainer,
  probe: Probe,
  { group, host, startMsMax, rules }: CheckRequest,
  onResult: OnCheck,
): Promise<StartOutcome> {
  const beganMs = performance.now();
  const deadline = new StartDeadline(host);
  const patienceMs = deadline.factor * Math.max(firstCheckMsMin, probe.patienceMs);
  const latestMs = beganMs + Math.max(deadline.factor * startMsMax, patienceMs);
  let listeningMs = Number.POSITIVE_INFINITY;

  while (!group.hasEnded) {
    const ports = await readPorts();
    const isDeaf = port !== undefined && !ports.includes(port);
    const failure = isDeaf ? deafText(port, ports) : await probe.run();

    // Services that wait for this one must find its ports.
    if (failure === undefined) await readPorts(true);
    if (group.hasEnded) break;

    onResult(failure === undefined, failure ?? '');
    if (failure === undefined) return { kind: 'passed' };

    const nowMs = performance.now();
    if (ports.length > 0 && !isDeaf && rules?.isStrict) listeningMs = Math.min(listeningMs, nowMs);

    const defaultEndMs = Math.min(listeningMs + patienceMs, latestMs);
    const isLate = nowMs > (host.startTimeoutMs === undefined ? defaultEndMs : beganMs + host.startTimeoutMs);

    const mayAdmit = !isDeaf && probe.origin !== 'file' && deadline.mayAdmit(isLate);
    if (mayAdmit && (await probe.isAnswering())) return { kind: 'admitted', problem: failure };

    if (isLate && !(await deadline.canContinue(isDeaf ? 'mute' : await probe.symptom(), failure))) {
      const advice = probe.origin === 'image' && !isDeaf ? imageCheckAdvice : timeoutAdvice;
      return { kind: 'failed', problem: `after ${Math.round((nowMs - beganMs) / 1_000)} s ${failure}. ${advice}` };
    }

    // A check may be expensive, and must not slow a long start down.
    await pause(isDeaf ? portPollMs : Math.min(probe.intervalMs, probe.startingMs + (nowMs - beganMs) / 10));
  }

  return { kind: 'ended' };
}

function deafText(port: number, ports: readonly number[]): string {
  return `it does not listen on 0.0.0.0:${port}${ports.length === 0 ? '' : `, but on port ${ports.join(' and ')}`}`;
}

function probeFor(container: CheckedContainer, request: CheckRequest): Probe {
  const plain = container.servesRequests ? requestProbe(container, request) : portProbe(container);
  const command = request.rules?.isExplicit ? undefined : commandProbe(container, plain);
  if (command === undefined) return plain;

  return container.servesRequests ? withHttpAttempts(command, container, request) : command;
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

/** `plain`: the check that the container would have without a command. */
function commandProbe(
  { settings: { check = {} }, config, expand, test }: CheckedContainer,
  plain: Probe,
): Probe | undefined {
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

  const origin = check.test === undefined ? 'image' : 'file';
  const intervalMs = Math.max(startingCheckMs, settingOf('intervalMs'));

  const run = async (): Promise<string | undefined> => {
    const problem = await test(words, settingOf('timeoutMs'));
    if (problem === undefined) return undefined;

    return origin === 'image' && cannotRun.test(problem) ? plain.run() : `its health check fails: ${problem}`;
  };

  return {
    origin,
    run,
    isAnswering: () => plain.run().then(plain.isAnswering),
    symptom: async () => ((await plain.run().then(plain.symptom)) === 'busy' ? 'busy' : 'mute'),
    startingMs: startingCheckMs,
    intervalMs,
    calmMs: intervalMs,
    retries: settingOf('retries'),
    patienceMs: settingOf('startPeriodMs') + settingOf('retries') * settingOf('intervalMs'),
  };
}

const ownTiming = {
  startingMs: startupCheckMs,
  intervalMs: healthCheckMs,
  calmMs: calmCheckMs,
  retries: failuresMax,
  patienceMs: 0,
};

function requestProbe({ settings, connect, onHttpResponse }: CheckedContainer, request: CheckRequest): Probe {
  let hasPassed = false;
  let lastStatus = noResponse;
  const allowsMaintenance = (): boolean => !request.rules?.isExplicit && (hasPassed || !request.rules?.isStrict);

  // A service with a port for TLS rightly sends its visitors there.
  const { isStrict = false, domains = [] } = request.rules ?? {};
  const refusesLoop = isStrict && domains.length > 0 && settings.tlsPort === undefined;
  const { tls } = request.host;
  const target = { ...request, port: settings.port!, allowsMaintenance, refusesLoop };
  const probe = new HealthProbe({ ...target, connect: async () => tls.secure(await connect()) });
  const check = withTlsDetection(probe, connect, request);

  const run = async (): Promise<string | undefined> => {
    const { status, isReady } = await check();
    // A published port for HTTPS is passed on unread.
    if (status !== noResponse && !tls.isOn) onHttpResponse();

    lastStatus = status;
    hasPassed ||= isReady;
    if (isReady) return undefined;
    if (status === loopDetected)
      return `it redirects ${request.path} to itself. Selfman ends TLS, so let it serve plain HTTP or trust X-Forwarded-Proto`;

    return status === noResponse
      ? `it listens on port ${settings.port}, but does not answer HTTP requests for ${request.path}`
      : `it answers ${request.path} with status ${status}`;
  };

  return {
    ...ownTiming,
    origin: request.rules?.isExplicit ? 'file' : 'default',
    run,
    isAnswering: () => probe.isAnswering(),
    symptom: async () => symptomOf(lastStatus),
  };
}

/** A server that speaks only HTTPS closes a plain connection at once, or answers it with 400. */
function withTlsDetection(
  probe: HealthProbe,
  connect: CheckedContainer['connect'],
  { host: { tls } }: CheckRequest,
): HealthProbe['check'] {
  let attempts = tlsAttemptsMax;

  return async () => {
    const beganMs = performance.now();
    const result = await probe.check();
    const isClosed = result.status === noResponse && performance.now() - beganMs < refusalMsMax;
    const isRefused = result.status === badRequest;

    if (result.status !== noResponse && !isRefused) attempts = 0;
    if (tls.isOn || attempts === 0 || !(isClosed || isRefused)) return result;

    if (isRefused) attempts--;
    await tls.detect(await connect());
    if (!tls.isOn) return result;

    probe.reset();
    return probe.check();
  };
}

/** With a command of its own, the image of a server may well be a worker. */
function portProbe({ settings: { image, command = [] }, readPorts }: CheckedContainer): Probe {
  const isServer = image!.ports.length > 0 && (command[0]?.startsWith('-') ?? true);
  let endMs = performance.now() + (isServer ? listenMsMax : workerMs);

  const run = async (): Promise<string | undefined> => {
    if (performance.now() < endMs && (await readPorts()).length > 0) endMs = 0;
    return performance.now() > endMs ? undefined : 'it does not listen';
  };

  // Its protocol is unknown, so an open port is its only sign of life.
  const isAnswering = async (): Promise<boolean> => (await readPorts()).length > 0;

  return { ...ownTiming, origin: 'default', run, isAnswering, symptom: async () => 'mute' };
}
