import { percent, seconds, size } from './figures.ts';

/** The numbers that a reason is about. */
export type Figures = Readonly<Record<string, number>>;

/**
 * Why a loop does not do something. Each reason has one sentence with the figures that decided, and the next step. The
 * list is closed: `selfman why not` knows no other.
 */
export const reasons = {
  off: () => 'the policy turns this kind of loop off. Change it with selfman policy set',
  held: () => 'an operator holds this loop. selfman resume ends that',
  advises: () => 'the policy lets this kind of loop only advise. Change it with selfman policy set',
  inherited: () =>
    'an earlier version began this system, so this loop only advises until a policy is set with selfman policy set',
  demoted: () => 'this loop moved leaders back and forth, so it only advises for an hour',
  trouble: ({ agoMs = 0, calmMs = 0 }: Figures) =>
    `a member of the cell or the other peer was away or started ${seconds(agoMs)} ago, and the cell waits ${seconds(calmMs)} after that`,
  unsettled: ({ away = 0, calmMs = 0 }: Figures) =>
    `${away} of the peers came back or left within ${seconds(calmMs)}, so load is moved by leaders only`,
  balanced: ({ own = 0, mean = 0 }: Figures) =>
    `its peer uses ${percent(own)} of a core, and the mean of all peers is ${percent(mean)}`,
  idle: ({ own = 0, least = 0 }: Figures) =>
    `its peer uses only ${percent(own)} of a core. Load is moved from ${percent(least)} on`,
  tooShort: ({ ticks = 0, needed = 0 }: Figures) =>
    `its peer has had too much load for ${ticks} of ${needed} checks. The next one follows within 10 s`,
  rests: ({ leftMs = 0 }: Figures) => `the cell changed a moment ago and rests for ${seconds(leftMs)}`,
  busy: () => 'another change of the cell is in progress',
  leads: () => 'its peer leads the cell. Copies are moved from peers that follow',
  repaired: () => 'the cell is being repaired',
  unknownLoad: () => 'the peer has not reported its load lately',
  unknownDisk: () => 'the peer has not reported how full its disk is',
  lags: () => 'the peer lacks a part of the log. It catches up first',
  away: () => 'the peer is away or leaving',
  quarantined: () => 'the peer is in quarantine. selfman readmit ends that',
  needed: () => 'too few healthy peers would be left',
  targetHigher: ({ target = 0, most = 0 }: Figures) =>
    `the peer would then use ${percent(target)} of a core. A move helps only if that stays below ${percent(most)}`,
  littleGain: ({ gain = 0, needed = 0 }: Figures) =>
    `that removes only ${percent(gain)} of a core, and a change is worth it from ${percent(needed)} on`,
  noCoreFree: ({ busy = 0, cores = 0 }: Figures) =>
    `both peers share a machine, and its ${cores} cores are used by ${percent(busy)}`,
  slowDisk: ({ sync = 0, median = 0 }: Figures) =>
    `the disk of the peer takes ${Math.round(sync)} ms for a sync, and those of others ${Math.round(median)} ms`,
  wasSlow: ({ agoMs = 0, restMs = 0 }: Figures) =>
    `the disk of the peer was slow ${seconds(agoMs)} ago, and it gets no load for ${seconds(restMs)} after that`,
  diskFull: ({ used = 0, most = 0 }: Figures) =>
    `the disk of the peer is used by ${percent(used)}, and it gets no copies above ${percent(most)}`,
  diskHasRoom: ({ used = 0, from = 0 }: Figures) =>
    `the disk is used by ${percent(used)}. Copies are moved away from ${percent(from)} on`,
  domains: () => 'the members would be in fewer zones, on fewer hosts or in fewer processes',
  costly: ({ copied = 0, gain = 0 }: Figures) =>
    `the copy takes ${seconds(copied)}, too long for ${percent(gain)} of a core`,
  budget: ({ moved = 0, most = 0 }: Figures) =>
    `the loops have copied ${size(moved)} in the last hour, of ${size(most)} that the policy allows`,
  small: ({ bytes = 0, most = 0 }: Figures) => `it has ${size(bytes)}, and cells are split from ${size(most)} on`,
  calm: ({ load = 0, own = 0, needed = 0 }: Figures) =>
    `it uses ${percent(load)} of a core, and its peer ${percent(own)}. Cells are split for their load when a peer uses ${percent(needed)}`,
  movable: ({ load = 0, most = 0 }: Figures) =>
    `it uses ${percent(load)} of a core, and a cell with up to ${percent(most)} is better moved whole`,
  manyCommands: ({ commands = 0, most = 0 }: Figures) =>
    `the two cells get ${Math.round(commands)} commands per second, and are merged below ${Math.round(most)}`,
  manyCells: ({ cells = 0, most = 0 }: Figures) =>
    `there are ${cells} such cells already, and at most ${most} are made`,
  large: ({ bytes = 0, most = 0 }: Figures) =>
    `both cells have ${size(bytes)} together, and are merged below ${size(most)}`,
  loaded: ({ load = 0, most = 0 }: Figures) =>
    `the two cells used up to ${percent(load)} of a core in the last day, and are merged below ${percent(most)}`,
  unknownPast: ({ knownMs = 0, neededMs = 0 }: Figures) =>
    `its load is known for ${seconds(knownMs)} only, and must be for ${seconds(neededMs)}`,
  uncounted: () => 'its size is being counted',
  noNeighbour: () => 'there is no cell below it with the same members, the same number of copies and a known size',
  unhelpful: ({ leftMs = 0 }: Figures) => `it was tried and did not help. It is tried again in ${seconds(leftMs)}`,
  failed: ({ leftMs = 0 }: Figures) => `the last attempt failed. It is tried again in ${seconds(leftMs)}`,
  movedAway: ({ leftMs = 0 }: Figures) =>
    `the peer gave a copy of these keys away a moment ago, and may get one again in ${seconds(leftMs)}`,
  pauses: ({ leftMs = 0 }: Figures) =>
    `its peer has just given a copy away, and waits another ${seconds(leftMs)} for the effect`,
  damped: ({ band = 0 }: Figures) => `the band of the peer has ${band} times its normal width already`,
  returns: ({ leftMs = 0 }: Figures) => `it came from that peer a moment ago, and may go back in ${seconds(leftMs)}`,
  enough: ({ copies = 0 }: Figures) => `cells have ${copies} copies, as many as they should`,
  healthyDisk: ({ sync = 0 }: Figures) => `the disk takes ${Math.round(sync)} ms for a sync, like those of others`,
  manySlow: ({ slow = 0, most = 0 }: Figures) =>
    `${slow} peers have slow disks, and more than ${most} count as the normal speed of the system`,
  fewWrong: ({ wrong = 0, from = 0 }: Figures) =>
    `there were ${wrong} wrong passwords in 10 s, and answers are delayed from ${from} on`,
  fair: ({ share = 0, from = 0 }: Figures) =>
    `the user sent ${percent(share)} of the commands, and is named from ${percent(from)} on`,
  goesOn: ({ leftMs = 0 }: Figures) => `it is so already, and is recorded again in ${seconds(leftMs)}`,
} as const satisfies Readonly<Record<string, (figures: Figures) => string>>;

export type Reason = keyof typeof reasons;

/** Why something is not done, and the figures that decided. */
export interface Held {
  readonly reason: Reason;
  readonly figures: Figures;
}

export function held(reason: Reason, figures: Figures = {}): Held {
  return { reason, figures };
}

/** The reason as a sentence without its full stop. */
export function textOfReason({ reason, figures }: Held): string {
  return (reasons[reason] as (figures: Figures) => string)(figures);
}
