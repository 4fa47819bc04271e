import type { FailedCheck, InstanceStanding } from '../../hosting/index.ts';
import type { InstanceTls } from './instanceTls.ts';

/** Counters of the work of a program. */
export interface Activity {
  readonly cpuMs: number;
  /** Read and written. */
  readonly bytes: number;
  /** The monotonic time of its last output; negative infinity without any. */
  readonly outputMs: number;
}

/** What the checks of one start know of their instance. */
export interface CheckHost {
  /** It keeps data or uses some, which it may install, migrate or recover at its start. */
  readonly hasData: boolean;
  /** The value of `start_timeout`. */
  readonly startTimeoutMs: number | undefined;
  /** A late start that shows no mistake gets this long, also without any progress. */
  readonly migrationMsMax?: number | undefined;
  /** The starts that have missed a deadline since it was last ready. */
  readonly lateStarts: number;
  /** The numbers of client requests with any response, and of those without a good one so far. */
  readonly traffic: { readonly answered: number; readonly unserved: number };
  readonly tls: InstanceTls;
  standing(): InstanceStanding;
  activity(): Activity;
  /** Called while a start continues after its deadline. */
  onOverdue(problem: string): void;
  /** Called before each result of an implied check of a running instance. */
  onImpliedCheck(failure: FailedCheck | undefined): void;
}
