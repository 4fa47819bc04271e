/** The interval of the loops' ticks, and the delay of the first one after the start. */
export const tickMs = 10_000;
export const firstTickMs = 15_000;
/** The two averages of load: one for balance, one for peers that are nearly overloaded. */
export const slowMs = 600_000;
export const fastMs = 20_000;
/** From this share of a core on the fast average counts instead of the slow one. */
export const busyShare = 0.7;
/** How often a peer publishes its load, for each hundred peers; a load that is older than six periods is unknown. */
export const publishMs = 10_000;
export const peersPerPeriod = 100;
export const periodsKnown = 6;
/** A load that changed by this share is published at once. */
export const loadChangeShare = 0.25;
/** A peer above the mean by this share, and by this much of a core, gives load away. */
export const bandShare = 0.15;
export const bandLeast = 0.05;
/** A peer below the mean by this share gets load, also from peers that are just above the mean. */
export const pullShare = 0.2;
/** A peer that uses less of a core gives nothing away: moving leaders would gain nothing. */
export const idleShare = 0.25;
/** Number of consecutive ticks that must find the same before a loop acts. */
export const ticksMin = 3;
/** A cell rests this long after its leader changed, after its members changed, and after a split. */
export const leadRestMs = 60_000;
/** A copy goes back to a peer that gave it away after this time only. So does a leadership, unless it overloads its peer. */
export const returnRestMs = 600_000;
export const moveRestMs = 300_000;
export const splitRestMs = 60_000;
/** A peer that gave a copy away because of load waits this long for the effect before it gives the next one. */
export const movePauseMs = 60_000;
/** Number of restrictions on key ranges that the system keeps. */
export const restrictionsMax = 256;
/** A leadership transfer must remove at least this share of its peer's excess load. */
export const excessShareMin = 0.1;
/** Load that moves must lower the higher of both loads by at least this share of itself. */
export const movedGainMin = 0.5;
/** A follower has this share of the leader's work for a write. */
export const followShare = 0.5;
/** The speed of copying a replica, and the time over which the gain of a move is compared with that cost. */
export const copyBytesPerMs = 20_000;
export const gainMs = 600_000;
export const gainShareMin = 0.2;
/** At most this many cells that a peer leads come from splits for load. */
export const loadCellsMax = 4;
/** At most this many cells in all, far below the limit of facts. */
export const cellsMax = 3_000;
/** The speed of a peer is measured while it uses more of a core: else most of its work is its own housekeeping. */
export const speedShareMin = 0.05;
/** An action that did not help is not repeated for this long. */
export const notAgainMs = 86_400_000;
/** A failed action is retried after this time. */
export const failedRestMs = 120_000;
/** The loads of a cell are remembered for this long before a merge, in this many parts. */
export const rememberedMs = 86_400_000;
export const rememberedParts = 24;
/** A cell that never took this share of a core may be merged sooner. */
export const idleCellShare = 0.02;
export const idleKnownMs = 1_800_000;
/** How long the cells of a peer are not tuned after it was away. */
export const calmMs = 120_000;
/** No copy is moved for load while one in this many peers has just been away. */
export const unsettledShare = 10;
/** A peer that has been away again and again for this long, with shorter gaps, holds its cells only while it is away. */
export const crashLoopMs = 300_000;
/** A peer moves copies away from this use of its disk on, until it is below the second value. */
export const diskFullShare = 0.9;
export const diskRelievedShare = 0.85;
/** Cells get fewer copies only when a disk has been above its goal for this long. */
export const fullForMs = 300_000;
/** A peer gets no load for this long after its disk was slow. */
export const slowRestMs = 600_000;
/** A disk is slow if it takes this many times the median, and at least this long, for a sync. */
export const slowTimes = 8;
export const slowSyncMs = 15;
/** At most one peer in this many counts as slow. */
export const slowPeersShare = 10;
/** Wrong passwords per tick from which their machine is reported, and the share of commands from which a user is. */
export const wrongLoginsMin = 5;
export const crowdShare = 0.6;
/** Maximum number of machines whose wrong passwords are counted in a tick. */
export const guessersMax = 1_000;
/** Minimum time between two records of the same protective action. */
export const goesOnMs = 600_000;
/** How long an action may take before it counts as failed. */
export const leadMsMax = 15_000;
export const moveMsMax = 1_800_000;
export const borderMsMax = 30_000;
/** How long a peer waits for the consent of another. */
export const consentMsMax = 2_000;
/** When the effect of an action is measured. */
export const effectMs = 120_000;
/** A split helps when one of its parts has found another leader. */
export const splitEffectMs = 400_000;
/** Number of decisions that the system keeps. */
export const decisionsMax = 10_000;
/** How often a peer reads the policy and the settings of the supervisor. */
export const policyMs = 5_000;
/** The same until it has read them once: its cells wait for the replica target. */
export const firstPolicyMs = 250;
/** How often a peer checks whether a repair that it proposed is committed. */
export const repairCheckMs = 200;
/** A decision that is still in progress after this time will get no outcome: its peer has probably stopped. */
export const outcomeMsMax = moveMsMax + 60_000;
/** The interval at which the manager of the loops confirms its term. */
export const managerTickMs = 20_000;
/** A leader that comes back within this time was moved in vain. */
export const returnMs = 600_000;
/** How often a peer keeps its measurements, and for how long. Systems with more than `cellsPerMinute` cells keep them less often. */
export const minuteMs = 60_000;
export const cellsPerMinute = 500;
export const minutesKeptMs = 25 * 3_600_000;
/** The interval at which the loops of hosting read the policy. */
export const hostingPolicyMs = 10_000;
/** The same advice counts as new after this time without it. A repair is proposed in each pass while it is needed. */
export const healingAdviceGapMs = 10_000;
export const adviceGapMs = 3_600_000;
/** Keys that scripts use together stay in one cell until it has this many times the size for a split. */
export const splitCeilingTimes = 8;

/** The lengths of a peer's first, second and later quarantines. */
export const quarantinePeriodsMs = [300_000, 900_000, 3_600_000] as const;
/** After this time an ended quarantine no longer lengthens the next one. */
export const quarantineKeptMs = 86_400_000;
/** One of this many peers may be in quarantine, and one in a smaller system. */
export const peersPerQuarantine = 10;
/** The leaderships that a peer takes from quarantined ones at a time. */
export const takeoversMax = 16;
/** Absences of a peer, or findings of damage, count as one within this time. */
export const incidentGapMs = 30_000;
/** A symptom ends this long after its incidents. */
export const symptomMs = 300_000;
/** A shorter suspicion is no absence. */
export const absenceMsMin = 2_000;
/** A peer flaps with this many absences within `symptomMs`, if that is over `flapTimes` as many as usual. */
export const absencesMin = 5;
export const flapTimes = 3;
/** A disk is harmful with this many findings of damage within `damageKeptMs`, which spans several daily scrubs. */
export const damagesMin = 2;
export const damageKeptMs = 7 * 86_400_000;
/** The interval of scrubs after a first finding. The daily one would find the second too late (QUAR-5). */
export const suspectScrubMs = incidentGapMs;
/** The incidents of one kind that are kept for a peer. */
export const incidentsMax = 16;
