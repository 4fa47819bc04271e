import { event, port, type Ref } from '../../foundation/component/index.ts';
import type { LoopName } from './loop.ts';
import type { PeerLoad } from './peerLoads.ts';
import type { Readmission } from './quarantine/readmission.ts';
import type { Reason } from './reasons.ts';

/** An action that the loops could take and do not, for `selfman why not`. */
export interface Question {
  readonly kind: 'lead' | 'move' | 'split' | 'merge';
  readonly cell: string;
  /** The peer that could take over, by its id or name; empty: any. */
  readonly peer: string;
}

/** The state of one loop on this peer. */
export interface LoopReport {
  readonly name: LoopName;
  readonly axis: string;
  readonly senses: string;
  readonly goal: string;
  /** Why it may not act now; empty if it may. */
  readonly restraint: string;
  /** Number of ticks and of actions so far, and of the options that each reason held back in the last tick. */
  readonly looks: number;
  readonly actions: number;
  readonly held: Readonly<Partial<Record<Reason, number>>>;
}

/** The loops of a peer, for its operator. */
export const Loops = port('loops', {
  requests: {
    /** Replies with sentences that say why the loops do not do this, the nearest option first. */
    explain: event<{ readonly question: Question; readonly reply: Ref<readonly string[]> }>(),
    report: event<{ readonly reply: Ref<readonly LoopReport[]> }>(),
    /** Replies with the loads that the peers have published, by their ids. */
    loads: event<{ readonly reply: Ref<ReadonlyMap<string, PeerLoad>> }>(),
    /** The policy or the list of held loops has changed: read it now. */
    refresh: event<void>(),
    /** Ends the quarantine of the peer with this name. */
    readmit: event<{ readonly peer: string; readonly reply: Ref<Readmission> }>(),
    /** Tells the other peers that this one stops on purpose, so that they do not count it as a crash. */
    announceStop: event<void>(),
  },
});
