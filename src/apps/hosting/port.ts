import { event, port, type Ref } from '../../foundation/component/index.ts';
import type { LoopReport } from '../../management/autopilot/index.ts';
import type { DataMember } from './data/situation.ts';
import type { Host } from './instance.ts';
import type { JobStatus } from './jobs/jobStatus.ts';

/** The current traffic of a service, over all peers. */
export interface ServiceFigures {
  readonly app: string;
  readonly service: string;
  readonly requestsPerSecond: number;
  readonly failuresPerSecond: number;
  /** The 99th percentile; 0 without requests. */
  readonly latencyMs: number;
}

/** The applications of a peer, for its process. */
export const Apps = port('apps', {
  requests: {
    /** Reconciles at once, because a record has changed. */
    reconcile: event<void>(),
    /** The peer is about to stop. Replies when its instances run elsewhere, or cannot. */
    leave: event<{ readonly reply: Ref<void> }>(),
    /** A drained peer loses its instances as if it were about to stop. */
    setDrained: event<{ readonly isDrained: boolean }>(),
    /** The peers that are alive. */
    members: event<{ readonly reply: Ref<readonly DataMember[]> }>(),
    /** The hosts that have reported, as this peer last read them. */
    hosts: event<{ readonly reply: Ref<readonly Host[]> }>(),
    figures: event<{ readonly reply: Ref<readonly ServiceFigures[]> }>(),
    /** The jobs of all applications, as this peer last read them. */
    jobs: event<{ readonly reply: Ref<readonly JobStatus[]> }>(),
    /** The loops that decide about applications. */
    loops: event<{ readonly reply: Ref<readonly LoopReport[]> }>(),
  },
});

declare module '../../store/records/index.ts' {
  interface RecordValues {
    serviceFigures: readonly ServiceFigures[];
  }
}
