import type { IncomingMessage, ServerResponse } from 'node:http';
import { IntMap } from '../../../foundation/base/index.ts';
import {
  bucketOf,
  latencyBuckets,
  noRelease,
  type RequestCounts,
  type Route,
  type Traffic,
} from '../../hosting/index.ts';
import { hasBody } from './headers.ts';
import { abandonedAfterMs, longPollMsMax, stalledAfterMs } from './limits.ts';

type Service = Pick<Route, 'app' | 'service'>;

/** `abandoned`: the client has left while it waited for the application. */
export type Ending = 'answered' | 'failed' | 'abandoned';

interface OpenRequest {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly beganMs: number;
  /** Its wait at the last `take` that found it without a response. */
  waitedMs: number;
}

interface Counters extends Service {
  readonly open: IntMap<OpenRequest>;
  /** Since the last `take`. */
  recent: { ended: number; failed: number; abandoned: number; shed?: number };
  refused: number;
  /** The requests above a fair share: the number of refused ones, and a histogram of the waits of the others. */
  shed: number;
  waits: number[] | undefined;
  /** It rises if the service answers long polls later than that. */
  stalledAfterMs: number;
}

const noLatencies: readonly number[] = new Array<number>(latencyBuckets).fill(0);

const brokenBodies = new WeakMap<ServerResponse, Ending>();

/** Records that the body of a response has not arrived, whatever its status says. */
export function markBrokenBody(response: ServerResponse, ending: Ending): void {
  brokenBodies.set(response, ending);
}

/** Counts the outcomes that the clients of this ingress see, wherever their instances run. */
export class RequestOutcomes {
  #counters = new Map<string, Counters>();
  #lastNumber = 0;

  follow(services: readonly Service[]): void {
    const entries = services.map((one) => [nameOf(one), this.#counters.get(nameOf(one)) ?? newCounters(one)] as const);
    this.#counters = new Map(entries);
  }

  /** Call the result when the request has ended. */
  begin(service: Service, request: IncomingMessage, response: ServerResponse): () => void {
    const counters = this.#counters.get(nameOf(service))!;
    const open = { request, response, beganMs: performance.now(), waitedMs: 0 };
    const number = ++this.#lastNumber;
    counters.open.set(number, open);

    return () => {
      counters.open.delete(number);

      // A flood of refusals would hide the failures of the other requests.
      if (response.statusCode === 429) return;

      const ending = endingOf(open);
      this.count(service, ending);

      const isLongPoll = ending === 'answered' && open.waitedMs < longPollMsMax;
      if (isLongPoll) counters.stalledAfterMs = Math.max(counters.stalledAfterMs, 1.2 * open.waitedMs);
    };
  }

  count(service: Service, ending: Ending): void {
    const recent = this.#counters.get(nameOf(service))?.recent;
    if (recent === undefined) return;

    recent.ended++;
    if (ending !== 'answered') recent[ending]++;
  }

  /** No instance has taken a request, so no instance counts it. */
  onRefused(service: Service): void {
    const counters = this.#counters.get(nameOf(service));
    if (counters !== undefined) counters.refused++;
  }

  /** A saturated instance has no room for a request. */
  onShed(service: Service): void {
    const counters = this.#counters.get(nameOf(service));
    if (counters === undefined) return;

    counters.shed++;
    counters.recent.shed = (counters.recent.shed ?? 0) + 1;
  }

  /** A request has waited before a saturated instance on this peer. */
  onHeld(service: Service, waitMs: number): void {
    const counters = this.#counters.get(nameOf(service));
    if (counters === undefined) return;

    counters.waits ??= [...noLatencies];
    counters.waits[bucketOf(waitMs)]!++;
  }

  /** The refusals and waits since the start, as the traffic of no release. Scaling reads it, and canaries do not (LOAD-5). */
  get refused(): readonly Traffic[] {
    return [...this.#counters.values()]
      .filter(({ refused, shed, waits }) => refused + shed > 0 || waits !== undefined)
      .map(({ app, service, refused, shed, waits }) => ({
        app,
        service,
        release: noRelease,
        requests: refused + shed,
        failures: refused,
        cpuMs: 0,
        latencies: waits ?? noLatencies,
        idleLatencies: noLatencies,
      }));
  }

  /** Returns the counts since the last call, of the services that have any. */
  take(): readonly RequestCounts[] {
    return [...this.#counters.values()].flatMap((counters) => {
      const { app, service, recent } = counters;
      const open = [...counters.open.values()];
      counters.recent = { ended: 0, failed: 0, abandoned: 0 };

      for (const one of open) if (hasWaited(one, 0)) one.waitedMs = performance.now() - one.beganMs;

      const stalled = open.filter((one) => hasWaited(one, counters.stalledAfterMs)).length;
      return recent.ended + stalled + (recent.shed ?? 0) === 0 ? [] : { app, service, ...recent, stalled };
    });
  }
}

function nameOf({ app, service }: Service): string {
  return `${app} ${service}`;
}

function newCounters({ app, service }: Service): Counters {
  return {
    app,
    service,
    open: new IntMap(),
    recent: { ended: 0, failed: 0, abandoned: 0 },
    refused: 0,
    shed: 0,
    waits: undefined,
    stalledAfterMs,
  };
}

function endingOf(open: OpenRequest): Ending {
  if (open.response.statusCode >= 500) return 'failed';
  return brokenBodies.get(open.response) ?? (hasWaited(open, abandonedAfterMs) ? 'abandoned' : 'answered');
}

/** An upload that is still arriving does not wait for the application. */
function hasWaited({ request, response, beganMs }: OpenRequest, ms: number): boolean {
  return !response.headersSent && performance.now() - beganMs >= ms && (request.complete || !hasBody(request));
}
