import type { Address } from './network.ts';
import type { Clock, World } from './world.ts';

/** The peers that cannot answer because they compute in a long turn. It only postpones timeouts. */
export interface BusyPeers {
  /** Its monotonic time nearly stops while this peer or another one is busy. */
  readonly patientClock: Clock;
  /** The total time for which this peer has been busy in its completed turns. */
  readonly ownBusyMs: number;
  /** Whether a busy signal has just arrived from that peer. */
  isBusy(address: Address): boolean;
  /** Whether that peer has lately been busy for so long that its periodic work may be overdue. */
  isBehind(address: Address): boolean;
}

/** Returns the clock for the timeouts of calls, which must not expire behind a slow command. Leases never use it. */
export function patientClockOf(world: World): Clock {
  return world.busyPeers?.patientClock ?? world.clock;
}
