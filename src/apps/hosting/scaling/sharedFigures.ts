import { putOf, type RecordClient, systemRecords } from '../../../store/records/index.ts';
import { type App, baseOf, releaseOf } from '../app.ts';
import { noRelease } from '../instance.ts';
import { figuresMs, reportMs } from '../limits.ts';
import type { ServiceFigures } from '../port.ts';
import { quantile } from './latency.ts';
import { added, noFigures, type TrafficHistory } from './trafficHistory.ts';

/** Returns the current traffic of all services. */
export function figuresOf(apps: readonly App[], traffic: TrafficHistory, nowMs: number): readonly ServiceFigures[] {
  const seconds = figuresMs / 1_000;
  return apps.flatMap((app) =>
    (releaseOf(app, baseOf(app))?.services ?? []).map(({ name: service }) => {
      const releases = [noRelease, ...app.releases.map(({ number }) => number)];
      const all = releases.map((number) => traffic.since(app.name, service, number, nowMs - figuresMs));
      const { requests, failures, latencies } = all.reduce(added, noFigures);
      const rates = { requestsPerSecond: requests / seconds, failuresPerSecond: failures / seconds };
      return { app: app.name, service, ...rates, latencyMs: quantile(latencies, 0.99) };
    }),
  );
}

/** Passes the traffic of the services from the manager to the peers that read no figures. */
export class SharedFigures {
  readonly #records: RecordClient;
  #writtenMs = Number.NEGATIVE_INFINITY;

  constructor(records: RecordClient) {
    this.#records = records;
  }

  /** Writes the services that have requests, from time to time. Without any the record expires. */
  publish(nowMs: number, measure: () => readonly ServiceFigures[]): void {
    if (nowMs - this.#writtenMs < reportMs / 2) return;
    this.#writtenMs = nowMs;
    const busy = measure().filter(({ requestsPerSecond }) => requestsPerSecond > 0);
    const expiry = { kind: 'after', afterMs: reportMs } as const;
    if (busy.length > 0) this.#records.call({ ...putOf(systemRecords.serviceFigures, busy), expiry }, () => undefined);
  }

  /** `done` gets `idle` with the published figures in place of its zeros. */
  read(idle: readonly ServiceFigures[], done: (figures: readonly ServiceFigures[]) => void): void {
    this.#records.get([systemRecords.serviceFigures], (found) => {
      const busy = new Map(found?.[0].value?.map((one) => [`${one.app} ${one.service}`, one]));
      done(idle.map((one) => busy.get(`${one.app} ${one.service}`) ?? one));
    });
  }
}
