import type { Bytes } from '../foundation/base/index.ts';
import { event, port, type Ref } from '../foundation/component/index.ts';
import type { PeersWithoutData, PeerVersions, View } from '../foundation/membership/index.ts';
import type { CellHint, CellReport, PinReply, RescueRequest } from '../store/cell/index.ts';
import type { Absences } from './absences.ts';
import type { HealthFacts } from './healthFacts.ts';

export interface PeerState {
  /** Undefined until it has joined a system. */
  readonly view: View | undefined;
  /** The replicas on this peer. */
  readonly replicas: readonly CellReport[];
  /** All known cells. */
  readonly cells: readonly CellHint[];
  /** The number of members for cells without a factor of their own; missing until this peer has read it. */
  readonly replicaTarget?: number | undefined;
  /** Program versions of the peers, and the feature level that all of them support. */
  readonly versions: Pick<PeerVersions, 'of' | 'level'>;
  readonly health: Pick<HealthFacts, 'of'>;
  readonly absences: Pick<Absences, 'sinceMs'>;
  readonly withoutData: Pick<PeersWithoutData, 'has' | 'leaveOut'>;
}

/** The port by which a process controls its peer. */
export const Lifecycle = port('lifecycle', {
  requests: {
    /** Moves the data of this peer to others and leaves the system for good. `ended` follows. */
    leave: event<void>(),
    report: event<{ readonly reply: Ref<PeerState> }>(),
    /** Sends the report of this peer about its machine to all others. Only for a peer that knows a cell. */
    publishHealth: event<{ readonly bytes: Bytes }>(),
    /** Pins a snapshot of a cell that this peer leads, for a backup. */
    pin: event<{ readonly cell: string; readonly pause?: string | undefined; readonly reply: Ref<PinReply> }>(),
    /** Ends the pause of votes that a `pin` has begun. The reply says whether it has held (BACKUP-1). */
    endPause: event<{ readonly pause: string; readonly reply: Ref<boolean> }>(),
    /**
     * Transfers the leadership of its cells before this peer stops. Replies after it leads none, or if no member could
     * take over. The reply says whether it led any.
     */
    standDown: event<{ readonly reply: Ref<boolean> }>(),
    /** The present replicas of a drained peer vote, but do not lead. */
    setDrained: event<{ readonly isDrained: boolean }>(),
    /**
     * Leaves at once. Only for a peer without data, which has nothing to hand over. Replies after the others have been
     * notified.
     */
    sayGoodbye: event<{ readonly reply: Ref<void> }>(),
    /** Recovers a cell that has lost its majority for good. */
    rescue: event<RescueRequest>(),
  },
  indications: {
    /** The peer has joined a system. `isFounding`: it has just created that system. */
    joined: event<{ readonly isFounding: boolean }>(),
    /** The peer knows a cell and can serve clients. Sent once. */
    ready: event<void>(),
    /** A problem, as text for people. `isFinal`: the peer will never join, so stop it. */
    trouble: event<{ readonly reason: string; readonly isFinal: boolean }>(),
    /** The peer has left, or its disk failed. It does nothing more, so stop it. */
    ended: event<{ readonly kind: 'left' | 'failed'; readonly reason: string }>(),
  },
});
