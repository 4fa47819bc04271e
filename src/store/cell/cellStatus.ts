import type { Result } from '../../foundation/base/index.ts';
import { event, port, type Ref } from '../../foundation/component/index.ts';
import type { CellReport } from './cellReport.ts';
import type { MembersChange } from './placement/membersChange.ts';
import type { DataLoss } from './placement/quorumLossRecovery.ts';
import type { CellPolicy } from './replicaContext.ts';
import type { BorderFound, BorderGoal } from './splitMerge/borderSearch.ts';
import type { PinReply } from './storage/pinnedSnapshot.ts';

/**
 * Asks what would be lost if the cell continued with this peer's copy alone. If `consent` is the sentence from that
 * answer, the cell does continue so. A failure says why that is not possible.
 */
export interface RescueRequest {
  readonly cell: string;
  readonly consent: string | undefined;
  readonly reply: Ref<Result<DataLoss, string>>;
}

export type GovernedSettings = Pick<CellPolicy, 'memberDeadMs' | 'scrubEveryMs'>;

/** Reports on the cells of this peer, and requests to them. */
export const CellStatus = port('cell status', {
  requests: {
    /** Replies with one report for each replica of this peer. */
    ask: event<{ readonly reply: Ref<readonly CellReport[]> }>(),
    /** Pins the contents of a cell that this peer leads, for a backup. */
    pin: event<{ readonly cell: string; readonly pause?: string | undefined; readonly reply: Ref<PinReply> }>(),
    /** Ends the pause of votes that a `pin` has begun. The reply says whether it has held (BACKUP-1). */
    endPause: event<{ readonly pause: string; readonly reply: Ref<boolean> }>(),
    /**
     * This peer is about to stop: other members take over the lead of its cells. Replies when it leads none any more,
     * with whether it led any.
     */
    standDown: event<{ readonly reply: Ref<boolean> }>(),
    /** The present replicas of a drained peer vote, but do not lead. */
    setDrained: event<{ readonly isDrained: boolean }>(),
    /** Recovers a cell that has lost its majority for good. */
    rescue: event<RescueRequest>(),
    /** Applies these settings to all cells of this peer from now on. */
    govern: event<GovernedSettings>(),
    /** The number of members for cells without a factor of their own, as just read from the system's records. */
    setReplicaTarget: event<{ readonly replicas: number }>(),
    /** Finds the key at which a cell that this peer leads should be split. */
    findBorder: event<{ readonly cell: string; readonly goal: BorderGoal; readonly reply: Ref<BorderFound> }>(),
  },
  indications: {
    /** A cell that this peer leads has proposed other members. The change may still fail. */
    membersChange: event<MembersChange>(),
    replicaTarget: event<{ readonly replicas: number }>(),
    /** This peer is leaving and no cell needs it any more, so it can stop. */
    vacated: event<void>(),
    /** The data of this peer cannot be used: other peers replace it when it has stopped. */
    failed: event<{ readonly reason: string }>(),
  },
});
