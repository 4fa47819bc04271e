import type { RequestCounts } from '../../../apps/hosting/index.ts';
import { type AppReport, deafAddressesOf, isRollingOut, size } from '../../../management/httpApi/index.ts';
import { lastingFailure, sumOf } from '../intervals.ts';
import {
  abandonedShareMax,
  crashMarginMs,
  crashRestartsMin,
  failedShareMax,
  minuteMs,
  rolloutMsMax,
  secondMs,
  shortRunMs,
  stalledRequestsMin,
} from '../limits.ts';
import type { Interval } from '../observation.ts';
import { type Row, row } from '../row.ts';
import { counted, percent, seconds, timeOf } from '../words.ts';

const readLog = 'See `selfman logs APP.NAME`.';

export const appRows: readonly Row[] = [
  row({
    id: 'service/APP.NAME',
    severity: 'critical',
    alert: { name: 'ServiceDown', afterMs: 20 * secondMs },
    when: 'a service or a worker has no ready instance',
    nextStep: readLog,
    source: 'apps',
    *find(apps) {
      for (const { app, name, ready, instances, lackingBytes } of liveServices(apps)) {
        const obstacle = lackingBytes ? `no peer has ${size(lackingBytes)} of memory for one` : obstacleOf(instances);
        if (ready === 0) yield { app, name, cause: `No instance of ${app}.${name} is ready: ${obstacle}` };
      }
    },
  }),
  row({
    id: 'capacity/APP.NAME',
    severity: 'warning',
    alert: { name: 'NoSpareCapacity', afterMs: 15 * minuteMs },
    when: 'after the loss of one machine, the others would lack the memory or the disk space for an instance',
    nextStep:
      'Add memory, disk space or a machine, or let idle applications sleep. Those with a higher priority run first.',
    source: 'apps',
    *find(apps) {
      for (const { app, name, shortage } of liveServices(apps)) {
        if (shortage?.peers.length !== 1) continue;

        const lack = shortage.lacks === 'memory' ? `${size(shortage.bytes)} of memory` : 'room on its disk';
        const cause = `The service ${app}.${name} would not fit after the loss of ${shortage.peers[0]}: no other machine has ${lack} left`;
        yield { app, name, cause };
      }
    },
  }),
  row({
    id: 'crashing/APP.NAME',
    severity: 'warning',
    alert: { name: 'ServiceCrashing', afterMs: 3 * minuteMs },
    when: `an instance has restarted ${crashRestartsMin} times, the last time within ${seconds(shortRunMs)} of its start, and has not run longer since`,
    nextStep: readLog,
    source: 'apps',
    *find(apps, { nowMs }) {
      for (const { app, name, instances } of liveServices(apps)) {
        const crashing = instances.find((instance) => isCrashing(instance, nowMs));
        if (crashing === undefined) continue;

        const { id, peer, restarts, problem } = crashing;
        yield {
          app,
          name,
          cause: `Instance ${id} of ${app} on peer ${peer} has restarted ${restarts} times: ${problem}`,
        };
      }
    },
  }),
  row({
    id: 'instances/APP.NAME',
    severity: 'warning',
    alert: { name: 'InstancesMissing', afterMs: 5 * minuteMs },
    when: 'a service has some ready instances, but too few',
    nextStep: 'If it lasts, see `selfman apps APP --long`.',
    source: 'apps',
    *find(apps) {
      for (const { app, name, ready, wanted, instances } of liveServices(apps)) {
        if (ready === 0 || ready >= wanted) continue;
        yield {
          app,
          name,
          cause: `The service ${app}.${name} has ${ready} of ${wanted} instances: ${obstacleOf(instances)}`,
        };
      }
    },
  }),
  row({
    id: 'requests/APP.NAME',
    severity: 'critical',
    alert: { name: 'ApplicationFailing', afterMs: 5 * secondMs },
    when: `at some peer, more than ${percent(failedShareMax)} of the requests keep failing, or ${percent(abandonedShareMax)} get [no response](monitoring.md#health)`,
    nextStep: readLog,
    source: 'machine',
    *find({ peer, intervals }) {
      const troubled = intervals.flatMap(({ requests }) => requests.filter(isBad));
      const services = new Map(troubled.map((one) => [`${one.app}.${one.service}`, one]));

      for (const [subject, { app, service }] of services) {
        const failure = failureOf(intervals, app, service);
        if (failure !== undefined)
          yield { app, name: service, cause: `Requests to ${subject} fail at peer ${peer}: ${failure}` };
      }
    },
  }),
  row({
    id: 'regression/APP',
    severity: 'critical',
    alert: { name: 'ReleaseFailing', afterMs: 30 * secondMs },
    when: 'a new release crashes, or fails on a path that the one before has served, and is not rolled back',
    nextStep:
      'Deploy a fix, or run `selfman rollback APP`. If the data was migrated, also run `selfman backups restore --at` with a time before the release, which loses later writes.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, release, deployedAtMs, regression } of running(apps).filter(
        (one) => !isRollingOut(one),
      )) {
        if (regression === undefined) continue;

        const stay = regression.migration === undefined ? '' : `. It stays, because ${regression.migration}`;
        yield {
          app,
          cause: `With release v${release} of ${app}, from ${timeOf(deployedAtMs)}, ${regression.problem}${stay}`,
        };
      }
    },
  }),
  row({
    id: 'undone/APP',
    severity: 'warning',
    alert: { name: 'ReleaseUndone', afterMs: 5 * secondMs },
    when: 'the system has taken the last release back after it was live',
    nextStep: 'See `selfman logs APP`, and deploy a fix.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, rollout } of running(apps))
        if (rollout?.undone !== undefined && rollout.phase !== 'back')
          yield {
            app,
            cause: `Release v${rollout.undone.release} of ${app} was rolled back: ${rollout.undone.reason}`,
          };
    },
  }),
  row({
    id: 'stalled/APP.NAME',
    severity: 'warning',
    alert: { name: 'RequestsStalled', afterMs: minuteMs },
    when: `${stalledRequestsMin} requests at one peer wait for more than a minute, and longer than any that the service has answered`,
    nextStep: readLog,
    source: 'machine',
    *find({ peer, intervals }) {
      for (const { app, service: name, stalled } of intervals.at(-1)?.requests ?? []) {
        if (stalled < stalledRequestsMin) continue;
        yield {
          app,
          name,
          cause: `${stalled} requests to ${app}.${name} have waited for more than a minute at peer ${peer}`,
        };
      }
    },
  }),
  row({
    id: 'saturated/APP.NAME',
    severity: 'warning',
    alert: { name: 'ServiceSaturated', afterMs: 5 * minuteMs },
    when: 'an instance is saturated, and requests above the [fair share](../operate/overload.md) of their client are refused',
    nextStep: '`selfman why APP` names the clients. If their requests are wanted, add instances.',
    source: 'machine',
    *find({ peer, intervals }) {
      for (const { app, service: name, shed = 0 } of intervals.at(-1)?.requests ?? [])
        if (shed > 0)
          yield {
            app,
            name,
            cause: `The service ${app}.${name} is saturated: peer ${peer} has just refused ${counted(shed, 'request')}`,
          };
    },
  }),
  row({
    id: 'check/APP.NAME',
    severity: 'warning',
    alert: { name: 'CheckRefused', afterMs: 20 * secondMs },
    when: 'a running instance answers its explicit `check` with a 4xx that would fail a new release, or fails its [implied check](apps.md#implied-checks) while no other instance passes. It keeps its requests. Or a domain leads to a port at which it does not listen',
    nextStep: 'See `selfman logs APP.NAME`, or correct the path of its `check`.',
    source: 'apps',
    *find(apps) {
      for (const { app, name, instances } of liveServices(apps)) {
        const refusing = instances.find(({ checkWarning }) => checkWarning !== undefined);
        if (refusing !== undefined)
          yield { app, name, cause: `Instance ${refusing.id} of ${app} runs, but ${refusing.checkWarning}` };
      }

      for (const report of apps)
        for (const { service, text } of deafAddressesOf(report)) yield { app: report.name, name: service, cause: text };
    },
  }),
  row({
    id: 'port/APP.NAME',
    severity: 'warning',
    alert: { name: 'PortBlocked', afterMs: 20 * secondMs },
    when: 'a machine cannot open a public port of a service',
    nextStep: 'Stop the program that has this port, or publish another one. Ports below 1024 need root.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, services } of running(apps))
        for (const { name, publicPorts } of services) {
          const blocked = publicPorts?.find(({ blockedOn }) => blockedOn.length > 0);
          if (blocked !== undefined)
            yield {
              app,
              name,
              cause: `Port ${blocked.port} of ${app}.${name} cannot be opened on ${blocked.blockedOn.join(', ')}`,
            };
        }
    },
  }),
  row({
    id: 'domain/APP',
    severity: 'warning',
    alert: { name: 'DomainConflict', afterMs: 5 * minuteMs },
    when: 'an application names a domain or a path that [another one owns](requests.md#domains)',
    nextStep: 'Deploy it without that domain, or run `selfman domains transfer`.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, conflicts = [] } of running(apps)) {
        const lost = conflicts.map(({ address, owner }) => `${address}, which belongs to ${owner}`);
        if (lost.length > 0) yield { app, cause: `${app} gets no requests for ${lost.join(', and for ')}` };
      }
    },
  }),
  row({
    id: 'rollback/APP',
    severity: 'warning',
    alert: { name: 'ReleaseFailed', afterMs: 0 },
    when: 'a release was rolled back, or the first one does not start, until you deploy, roll back, stop or remove the application. An update that is undone with its data does not count',
    nextStep: 'See `selfman logs APP`, and deploy again.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, rollout, release } of running(apps)) {
        if (rollout?.phase !== 'back' && rollout?.phase !== 'failing') continue;
        if (rollout.isUpdate && rollout.choice === undefined) continue;

        const outcome = release > 0 ? `was rolled back to v${release}` : 'does not start';
        yield { app, cause: `Release v${rollout.to} of ${app} ${outcome}: ${rollout.reason}` };
      }
    },
  }),
  row({
    id: 'rollout/APP',
    severity: 'warning',
    alert: { name: 'RolloutStuck', afterMs: 0 },
    when: `a rollout has not ended after ${rolloutMsMax / minuteMs} minutes`,
    nextStep: 'See `selfman apps APP --long` and `selfman logs APP`.',
    source: 'apps',
    *find(apps) {
      for (const { name: app, rollout } of running(apps).filter(isRollingOut)) {
        const { to, tookMs } = rollout!;
        if (tookMs > rolloutMsMax)
          yield { app, cause: `Release v${to} of ${app} is not live after ${Math.round(tookMs / minuteMs)} minutes` };
      }
    },
  }),
  row({
    id: 'job/APP.NAME',
    severity: 'warning',
    alert: { name: 'JobFailed', afterMs: 0 },
    when: 'the last run of a job has failed or was lost with its peer, or it has not ended although the next one was due; or a one-off container has failed',
    nextStep: readLog,
    source: 'apps',
    *find(apps) {
      for (const { name: app, jobs, runs } of running(apps))
        for (const job of jobs) {
          const trouble = troubleOf(job, runs);
          if (trouble === undefined) continue;

          const success = job.succeededAtMs === undefined ? 'none' : timeOf(job.succeededAtMs);
          yield { app, name: job.name, cause: `The job ${app}.${job.name} ${trouble}. Last success: ${success}` };
        }

      for (const { name: app, services } of running(apps))
        for (const { name, failure } of services)
          if (failure !== undefined)
            yield { app, name, cause: `The container ${app}.${name} failed, and is not restarted: ${failure}` };
    },
  }),
  row({
    id: 'component/APP',
    severity: 'warning',
    alert: { name: 'ComponentFailing', afterMs: 30 * secondMs },
    when: 'a loop or a named component of an application throws, does not start or cannot save its state; or a callable component does not load, or its timer or message keeps failing',
    // Names and errors are data of the application, which not every reader may see.
    nextStep: '`selfman why APP` has the error.',
    source: 'components',
    *find(components) {
      for (const [app, failing] of components) {
        const subject =
          failing === 1 ? `A loop or a component of ${app} fails` : `${failing} loops or components of ${app} fail`;
        if (failing > 0) yield { app, cause: subject };
      }
    },
  }),
];

export function running(apps: readonly AppReport[]): readonly AppReport[] {
  return apps.filter(({ isStopped }) => !isStopped);
}

/** Returns the services that should have instances, of the applications that have been live and are awake. */
export function* liveServices(apps: readonly AppReport[]) {
  for (const app of running(apps).filter(({ release, sleep }) => release > 0 && sleep === undefined))
    for (const { name, wanted, shortage, lackingBytes } of app.services.filter((service) => service.wanted > 0)) {
      const instances = app.instances.filter(({ service }) => service === name);
      const ready = instances.filter(isServing).length;
      yield { app: app.name, name, wanted, instances, ready, shortage, lackingBytes };
    }
}

function isServing({ state, failedCheck }: AppReport['instances'][number]): boolean {
  return state === 'ready' && failedCheck !== 'silent';
}

function isCrashing(
  { state, restarts, sinceMs, lastRunMs = 0 }: AppReport['instances'][number],
  nowMs: number,
): boolean {
  if (restarts < crashRestartsMin || lastRunMs > shortRunMs || state === 'stopping') return false;

  return state !== 'ready' || nowMs - sinceMs < lastRunMs + crashMarginMs;
}

function obstacleOf(instances: AppReport['instances']): string {
  const unready = instances.filter((one) => !isServing(one));
  const telling = unready.find(({ problem }) => problem !== '') ?? unready[0];
  if (telling === undefined) return 'no peer has started another one';

  const { id, peer, state, problem, isOverdue } = telling;
  if (isOverdue) return `${id} on ${peer} still starts, and may be working on its data: ${problem}`;

  return problem === '' ? `${id} is ${state} on ${peer}` : `${id} on ${peer}: ${problem}`;
}

function isBad({ ended, failed, abandoned }: RequestCounts): boolean {
  return failed > failedShareMax * ended || abandoned > abandonedShareMax * ended;
}

function failureOf(intervals: readonly Interval[], app: string, service: string): string | undefined {
  const countsOf = ({ requests }: Interval): RequestCounts | undefined =>
    requests.find((one) => one.app === app && one.service === service);

  const counts = lastingFailure(intervals, countsOf, isBad);
  if (counts === undefined) return undefined;

  const failed = sumOf(counts, 'failed');
  const abandoned = sumOf(counts, 'abandoned');
  const outcome =
    failed >= abandoned
      ? 'got a status from 500 on, or a broken response'
      : 'got no complete response before their clients gave up';
  return `${Math.max(failed, abandoned)} of the last ${sumOf(counts, 'ended')} ${outcome}`;
}

function troubleOf({ name, stuck }: AppReport['jobs'][number], runs: AppReport['runs']): string | undefined {
  if (stuck !== undefined)
    return `is stuck since ${timeOf(stuck.sinceMs)}, with ${counted(stuck.skipped, 'run')} left out`;

  const last = runs.findLast(({ id, state }) => id.startsWith(`${name}@`) && state !== 'placed' && state !== 'begun');
  return last === undefined || last.state === 'done' ? undefined : `failed: ${last.problem.replace(/\.$/, '')}`;
}
