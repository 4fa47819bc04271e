import {
  type App,
  type AppPlacements,
  baseOf,
  countOf,
  dataKindOf,
  type HostReport,
  isKeyStore,
  isUnprepared,
  jobStatusesOf,
  noPlacements,
  releaseOf,
  type ServiceFigures,
  wantedOf,
} from '../../../hosting/index.ts';
import type { AppReport, DataReport } from '../../../httpApi/index.ts';
import { storePrefixOf } from '../../../records/index.ts';

/** The records and figures from which the reports are made. */
export interface Known {
  readonly apps: readonly App[];
  readonly placements: ReadonlyMap<string, AppPlacements>;
  readonly hosts: readonly HostReport[];
  readonly figures: readonly ServiceFigures[];
  readonly data?: readonly DataReport[];
}

export function appReports({ apps, placements, hosts, figures, data = [] }: Known): readonly AppReport[] {
  return apps.map((app) => {
    const { name, isStopped, live, rollout, releases, secrets } = app;
    const release = releaseOf(app, baseOf(app)) ?? releases.at(-1);
    const placed = placements.get(name) ?? noPlacements;
    const statuses = jobStatusesOf(app, placed);

    return {
      name,
      isStopped,
      release: live,
      deployedAtMs: release?.atMs ?? 0,
      ...(rollout !== null && {
        rollout: {
          to: rollout.to,
          phase: rollout.phase,
          tookMs: tookMs(rollout),
          reason: rollout.reason,
          ...(isUnprepared(rollout) && { isUnprepared: true }),
        },
      }),
      releases: releases.map(({ number, atMs, wasLive }) => ({ number, atMs, wasLive })),
      services: (release?.services ?? []).map((service) => {
        const own = data.find(
          (one) => one.app === name && one.service === service.name && one.kind === dataKindOf(service),
        );
        return { ...serviceReport(app, service, figures), ...(own && { data: own }) };
      }),
      jobs: (release?.jobs ?? []).map((job) => {
        const { succeededAtMs, stuck } = statuses.find((one) => one.name === job.name) ?? {};
        return {
          name: job.name,
          schedule: job.schedule,
          ...(succeededAtMs && { succeededAtMs }),
          ...(stuck && { stuck }),
        };
      }),
      runs: placed.runs.map(({ id, peer, state, atMs, problem }) => ({ id, peer, state, atMs, problem })),
      secrets: Object.keys(secrets),
      ingresses: hosts.map(({ peer, ingress }) => ({ peer, address: ingress })),
      instances: hosts.flatMap(({ peer, instances }) =>
        instances.flatMap(({ app: of, ...one }) => (of === name && one.service !== '' ? [{ peer, ...one }] : [])),
      ),
    };
  });
}

function tookMs({ phase, sinceMs, beganMs }: NonNullable<App['rollout']>): number {
  return (['live', 'back'].includes(phase) ? sinceMs : Date.now()) - beganMs;
}

type Service = App['releases'][number]['services'][number];

function serviceReport(app: App, service: Service, figures: readonly ServiceFigures[]): AppReport['services'][number] {
  const { name, kind, path, domains, goalMs } = service;
  const { min, max } = countOf(app, service);
  const now = figures.find((one) => one.app === app.name && one.service === name);
  const rates = {
    requestsPerSecond: now?.requestsPerSecond ?? 0,
    failuresPerSecond: now?.failuresPerSecond ?? 0,
    latencyMs: now?.latencyMs ?? 0,
  };
  return {
    name,
    kind,
    ...(service.engine && { engine: service.engine }),
    ...(isKeyStore(service) && { keyPrefix: storePrefixOf(`${app.name}.${name}`) }),
    path,
    domains,
    wanted: wantedOf(app, service),
    min,
    max,
    goalMs,
    ...rates,
  };
}
