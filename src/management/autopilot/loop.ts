import type { Action, ActionKind } from './action.ts';
import type { Authority, Axis, axes } from './policy/settings.ts';
import { type Figures, type Held, held, type Reason } from './reasons.ts';
import type { Snapshot } from './snapshot.ts';

/** The loops that an operator can hold, each with its job in the words of the policy's help. */
export const loopJobs = {
  lead: 'balancing leaders',
  member: 'moving copies of cells',
  split: 'splitting cells',
  merge: 'merging cells',
  copies: 'choosing the number of copies',
  disk: 'relieving full disks',
  slowPeer: 'moving leaders off slow disks',
  quarantine: 'quarantining harmful peers',
  login: 'delaying wrong passwords',
  turns: 'letting users take turns',
  supervisor: 'damping loops that oscillate',
  instances: 'replacing lost instances',
  scale: 'autoscaling',
  memory: 'relieving machines that lack memory',
  sleep: 'letting idle applications sleep',
  overload: 'giving clients fair shares of a saturated service',
  data: 'failover and new copies of databases and kept folders',
  dns: 'keeping the addresses in DNS',
  maintenance: 'patching and rebooting machines',
  updates: 'rehearsing and applying newer images',
  streams: 'failover of video streams',
  seeding: 'choosing how many viewers the peers feed',
  admission: 'limiting video to the egress budget',
} as const;
export const loopNames = Object.keys(loopJobs) as readonly (keyof typeof loopJobs)[];

/**
 * `repair`: leaders replace the members of their cells by themselves. `release`: an application gets a new release. These
 * are never held.
 */
export type LoopName = (typeof loopNames)[number] | 'repair' | 'release';

export function isLoopName(name: string): name is (typeof loopNames)[number] {
  return (loopNames as readonly string[]).includes(name);
}

/** A rule that can hold an action back. */
export type Rule<A extends Action = Action> = (snapshot: Snapshot, action: A) => Held | undefined;

/** A proposed action, with the figures that show the need and those that are expected afterwards. */
export interface Proposal<A extends Action = Action> {
  readonly action: A;
  /** Ranks the options of one tick; the highest is chosen. */
  readonly gain: number;
  readonly evidence: Figures;
  readonly expected: Figures;
}

/**
 * A feedback loop as a value: its inputs, its goal and its actions. Its decision is a pure function of a snapshot, so
 * `why not` and the dry run of a policy use the same code as the loop.
 */
export interface Loop<A extends Action = Action> {
  readonly name: LoopName;
  readonly axis: Axis;
  readonly senses: string;
  readonly goal: string;
  /** The kind of its actions. Loops with the same kind share an actuator and must name each other. */
  readonly does: ActionKind;
  readonly shares: readonly LoopName[];
  /** Loops whose settings it changes. */
  readonly manages: readonly LoopName[];
  /** The actions that are possible at all. */
  options(snapshot: Snapshot): Iterable<A>;
  /** In the order in which they are checked; all must allow the action. */
  readonly rules: readonly Rule<A>[];
  /** How much the action would help. */
  weigh(snapshot: Snapshot, action: A): Omit<Proposal<A>, 'action'>;
}

/** The outcome of one tick of a loop. */
export interface Verdict<A extends Action = Action> {
  readonly proposal: Proposal<A> | undefined;
  /** How many options each reason held back. */
  readonly held: ReadonlyMap<Reason, number>;
}

/** Chooses the best option that no rule holds back. */
export function decide<A extends Action>(loop: Loop<A>, snapshot: Snapshot): Verdict<A> {
  const reasons = new Map<Reason, number>();
  let best: Proposal<A> | undefined;
  for (const action of loop.options(snapshot)) {
    const reason = firstReason(loop.rules, snapshot, action);
    if (reason !== undefined) {
      reasons.set(reason.reason, (reasons.get(reason.reason) ?? 0) + 1);
      continue;
    }
    const weighed = loop.weigh(snapshot, action);
    if (best === undefined || weighed.gain > best.gain) best = { action, ...weighed };
  }
  return { proposal: best, held: reasons };
}

function firstReason<A extends Action>(rules: readonly Rule<A>[], snapshot: Snapshot, action: A): Held | undefined {
  for (const rule of rules) {
    const reason = rule(snapshot, action);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

/** Every reason against an action, in the order of the rules. */
export function reasonsAgainst<A extends Action>(loop: Loop<A>, snapshot: Snapshot, action: A): readonly Held[] {
  return loop.rules.flatMap((rule) => rule(snapshot, action) ?? []);
}

/** In a system that an earlier version created, these loops would change an operator's manual layout. */
const inheritedLoops: ReadonlySet<LoopName> = new Set(['split', 'merge', 'copies']);

/** Returns why the policy or `selfman hold` keeps a loop from acting; undefined if neither does. */
export function operatorRestraintOf(authority: Authority, isHeld: boolean): 'off' | 'held' | 'advises' | undefined {
  if (authority === 'off') return 'off';
  if (isHeld) return 'held';
  return authority === 'advise' ? 'advises' : undefined;
}

/** Returns why a loop of the store may not act; undefined if it may. */
export function restraintOf(
  { name, axis }: Pick<Loop, 'name' | 'axis'>,
  { settings, memory }: Snapshot,
): Held | undefined {
  const restraint = operatorRestraintOf(settings.authority[axis], memory.held.has(name));
  if (restraint !== undefined) return held(restraint);
  if (memory.isInherited && inheritedLoops.has(name)) return held('inherited');
  return memory.demoted.has(name) ? held('demoted') : undefined;
}

/** Healing comes before protection, protection before configuration, and that before tuning. */
const order: readonly Axis[] = ['heal', 'protect', 'configure', 'tune'] satisfies (typeof axes)[number][];

export function byUrgency(a: Pick<Loop, 'axis'>, b: Pick<Loop, 'axis'>): number {
  return order.indexOf(a.axis) - order.indexOf(b.axis);
}
