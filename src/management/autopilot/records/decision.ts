import { nameOfPeer } from '../../../foundation/membership/index.ts';
import type { Action, ActionOf } from '../action.ts';
import { percent, seconds, size } from '../figures.ts';
import { outcomeMsMax } from '../limits.ts';
import type { LoopName } from '../loop.ts';
import type { Axis } from '../policy/settings.ts';
import type { Figures } from '../reasons.ts';
import { textOfDataAction } from './dataDecision.ts';
import { causeOfThrottle, textOfThrottle } from './overloadDecision.ts';
import { causeOfResourceAction, textOfResourceAction } from './resourceDecision.ts';
import { causeOfStreamAction, textOfStreamAction } from './streamDecision.ts';

/**
 * `advice`: the loop may not act, and only says what it would do. `helped`, `noEffect` and `hurt` are known some time
 * after the action. `unknown` is never stored: see `asOf`.
 */
export type DecisionState = 'advice' | 'begun' | 'failed' | 'done' | 'helped' | 'noEffect' | 'hurt' | 'unknown';

/** An action of a loop with its reason. Stored as JSON in the records of the system. */
export interface Decision {
  readonly number: number;
  /** Milliseconds since 1970. */
  readonly atMs: number;
  readonly loop: LoopName;
  readonly axis: Axis;
  /** The peer that decided. */
  readonly by: string;
  readonly action: Action;
  /** The figures that showed the need, and those that were expected afterwards. */
  readonly evidence: Figures;
  readonly expected: Figures;
  readonly state: DecisionState;
  /** Why it failed. */
  readonly failure?: string;
  readonly tookMs?: number;
  /** The figures some time later. */
  readonly after?: Figures;
}

/** The decision as it stands at a time: one that has been in progress for too long will get no outcome. */
export function asOf(decision: Decision, wallMs: number): Decision {
  const isAbandoned = decision.state === 'begun' && Math.abs(wallMs - decision.atMs) > outcomeMsMax;
  return isAbandoned ? { ...decision, state: 'unknown' } : decision;
}

/** Returns the decision as sentences: the action, its reason and its outcome. */
export function textOfDecision(decision: Decision): string {
  const { action, failure } = decision;
  if (action.kind === 'release' && action.isRestart)
    return `${capital(textOfAction(action))}, because ${failure ?? 'it ended'}.`;

  return `${textOfProposal(decision)} ${outcomeOf(decision)}`;
}

/** Returns the action and its reason as a sentence. */
export function textOfProposal(proposal: Pick<Decision, 'action' | 'loop' | 'evidence'>): string {
  return `${capital(textOfAction(proposal.action))}, because ${causeOf(proposal)}.`;
}

export function textOfAction(action: Action): string {
  switch (action.kind) {
    case 'lead':
      return `cell ${action.cell}: ${nameOfPeer(action.to)} leads instead of ${nameOfPeer(action.from)}`;
    case 'move':
      return `cell ${action.cell}: ${nameOfPeer(action.to)} becomes a member instead of ${nameOfPeer(action.from)}`;
    case 'split':
      return `cell ${action.cell} is split`;
    case 'merge':
      return `cell ${action.cell} is merged into ${action.into === '' ? 'the cell below it' : `cell ${action.into}`}`;
    case 'copies':
      return `cells get ${copiesText(action.replicas)}`;
    case 'repair':
      return `cell ${action.cell}: ${changesOf(action.added, action.removed)}`;
    case 'delay':
      return `answers to wrong passwords from ${action.host} wait, each longer than the one before`;
    case 'turns':
      return 'users take turns at this peer, however many connections they have';
    case 'instances':
      return `application ${action.app}: ${action.service} gets ${action.after} instances instead of ${action.before}`;
    case 'replace':
      return `application ${action.app}: ${action.instances.join(' and ')} of peer ${action.peer} ${action.instances.length === 1 ? 'is' : 'are'} replaced`;
    case 'release':
      return `application ${action.app}: ${textOfRelease(action)}`;
    case 'skip':
      return `application ${action.app}: runs of the job ${action.job} are left out`;
    case 'limit':
      return action.resource === 'instances'
        ? `application ${action.app}: ${action.service} gets at most ${action.allowed} instances`
        : `application ${action.app}: an instance of ${action.service} gets at most ${size(action.allowed)} of memory`;
    case 'data':
      return textOfDataAction(action);
    case 'relieve':
    case 'evict':
    case 'sleep':
    case 'wake':
    case 'dns':
    case 'maintenance':
      return textOfResourceAction(action);
    case 'throttle':
      return textOfThrottle(action);
    case 'reassign':
    case 'seed':
    case 'admit':
      return textOfStreamAction(action);
    case 'quarantine':
      return `peer ${nameOfPeer(action.peer)} is quarantined`;
    case 'readmit':
      return `the quarantine of peer ${nameOfPeer(action.peer)} ends`;
    case 'damp':
      return `peer ${nameOfPeer(action.peer)} gives load away ${action.band > 1 ? 'later than others' : 'like others again'}`;
  }
}

function textOfRelease({ isRestart, before, after }: ActionOf<'release'>): string {
  if (isRestart) return `an instance of v${after} is restarted`;

  return before === 0 ? `v${after} starts` : `v${after} replaces v${before}`;
}

function changesOf(added: readonly string[], removed: readonly string[]): string {
  const parts = [
    ...(added.length === 0 ? [] : [`${added.map(nameOfPeer).join(' and ')} added`]),
    ...(removed.length === 0 ? [] : [`${removed.map(nameOfPeer).join(' and ')} removed`]),
  ];
  return parts.join(', ');
}

function causeOf({ action, loop, evidence }: Pick<Decision, 'action' | 'loop' | 'evidence'>): string {
  const of = (name: string): number => evidence[name] ?? 0;
  switch (action.kind) {
    case 'lead':
      return causeOfLead(action, loop, evidence);
    case 'move':
      if (loop === 'disk') return `the disk of ${nameOfPeer(action.from)} is used by ${percent(of('used'))}`;
      return of('copies') >= of('targetCopies') + 2
        ? `${nameOfPeer(action.from)} had ${of('copies')} copies and ${nameOfPeer(action.to)} had ${of('targetCopies')}`
        : loadsIn(action.from, evidence);
    case 'split':
      return action.for === 'bytes' ? `it has ${size(of('bytes'))}` : causeOfLoadSplit(evidence);
    case 'merge':
      if (loop === 'split') return 'the split did not help, and two cells cost more than one';
      return `both have ${size(of('bytes'))} together and little load`;
    case 'copies':
      return causeOfCopies(evidence);
    case 'repair':
      return causeOfRepair(action, evidence);
    case 'delay':
      return `${of('wrong')} came within 10 s`;
    case 'turns':
      return `${action.user} sent ${percent(of('share'))} of the commands while others waited`;
    case 'instances':
      if ('backlog' in evidence) return `its backlog is ${of('backlog')}, and an instance is for ${of('perInstance')}`;
      return `${Math.round(of('requestsPerSecond'))} requests per second need it, and 99 % of the answers took up to ${Math.round(of('latencyMs'))} ms of ${Math.round(of('goalMs'))} ms`;
    case 'replace':
      return 'the peer does not answer any more';
    case 'release':
      return action.rolledBackBy === undefined ? 'it was deployed' : `${action.rolledBackBy} rolled back`;
    case 'skip':
      return `${action.run} is stuck (${of('skipped')} left out so far, last success: ${action.lastSuccess || 'none'})`;
    case 'limit':
      return causeOfLimit(action, evidence);
    case 'data':
      return action.reason;
    case 'relieve':
    case 'evict':
    case 'sleep':
    case 'wake':
    case 'dns':
    case 'maintenance':
      return causeOfResourceAction(action, evidence);
    case 'throttle':
      return causeOfThrottle(action, evidence);
    case 'reassign':
    case 'seed':
    case 'admit':
      return causeOfStreamAction(action, evidence);
    case 'quarantine':
    case 'readmit':
      return action.cause;
    case 'damp':
      return of('returns') === 0
        ? 'no leader came back to it in the last hour'
        : `${of('returns')} of the leaders that it gave away came back soon after`;
  }
}

function causeOfLead({ from }: ActionOf<'lead'>, loop: Decision['loop'], evidence: Figures): string {
  if (loop === 'quarantine') return `${nameOfPeer(from)} was found harmful`;
  if (loop !== 'slowPeer') return loadsIn(from, evidence);

  const { sync = 0, median = 0 } = evidence;
  return `the disk of ${nameOfPeer(from)} takes ${Math.round(sync)} ms for a sync, and those of others ${Math.round(median)} ms`;
}

function causeOfLimit({ resource }: ActionOf<'limit'>, { asked = 0 }: Figures): string {
  return resource === 'instances'
    ? `the policy allows no more (guardrails.instances), and up to ${asked} are asked for`
    : `the policy allows no more (guardrails.instance-memory), and ${size(asked)} are asked for`;
}

function causeOfLoadSplit({ own = 0, load = 0, commandsPerSecond = 0, commandsMax }: Figures): string {
  return commandsMax === undefined
    ? `its leader uses ${percent(own)} of a core, and ${percent(load)} for this cell`
    : `it gets ${Math.round(commandsPerSecond)} commands per second, and the policy splits from ${commandsMax} on`;
}

function causeOfCopies({ policy, auto, used, most = 0, withRoom = 0, peers = 0 }: Figures): string {
  if (policy !== undefined) return `the policy sets goals.replicas to ${policy}`;
  if (auto !== undefined) return 'the policy sets goals.replicas to auto';
  if (used === undefined) return `${peers} peers are alive`;
  return `a disk is used by ${percent(used)}, the goal is ${percent(most)}, and only ${withRoom} peers have room`;
}

function causeOfRepair({ added, removed }: ActionOf<'repair'>, { lost = 0, leaving = 0, copies = 0 }: Figures): string {
  if (lost > 0) return `${lost === 1 ? 'a member is' : `${lost} members are`} dead for good`;
  if (leaving > 0) return `${leaving === 1 ? 'a member leaves' : `${leaving} members leave`} the system`;
  if (added.length !== removed.length) return `it should have ${copiesText(copies)}`;
  return 'that spreads its members over more zones, hosts or processes';
}

function copiesText(count: number): string {
  return count === 1 ? '1 copy' : `${count} copies`;
}

function loadsIn(peer: string, { own = 0, mean = 0 }: Figures): string {
  return `${nameOfPeer(peer)} used ${percent(own)} of a core, and the mean was ${percent(mean)}`;
}

function outcomeOf({ by, state, failure, tookMs, after }: Decision): string {
  const took = tookMs === undefined ? '' : ` in ${seconds(tookMs)}`;
  const own = after?.['own'] === undefined ? '' : `: ${percent(after['own'])} of a core`;
  switch (state) {
    case 'advice':
      return 'Advice only: the policy does not let this loop act.';
    case 'begun':
      return 'In progress.';
    case 'unknown':
      return `The outcome is unknown: ${by} did not report it.`;
    case 'failed':
      return `Not done: ${failure ?? 'the reason is unknown'}.`;
    case 'done':
      return `Done${took}.`;
    case 'helped':
      return `Done${took}, and it helped${own}.`;
    case 'noEffect':
      return `Done${took}, without an effect${own}.`;
    case 'hurt':
      return `Done${took}, and the load has grown since${own}.`;
  }
}

function capital(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Whether a decision is about a subject, such as a cell, a peer, an application or `APP.SERVICE`. */
export function concerns({ action, by }: Decision, subject: string): boolean {
  const isNamed = (peer: string): boolean => peer === subject || nameOfPeer(peer) === subject;
  if ('service' in action && `${action.app}.${action.service}` === subject) return true;

  switch (action.kind) {
    case 'lead':
    case 'move':
      return action.cell === subject || isNamed(action.from) || isNamed(action.to);
    case 'split':
      return action.cell === subject || isNamed(by);
    case 'merge':
      return action.cell === subject || action.into === subject || isNamed(by);
    case 'copies':
      return false;
    case 'repair':
      return action.cell === subject || [...action.added, ...action.removed].some(isNamed);
    case 'delay':
      return action.host === subject || isNamed(by);
    case 'turns':
      return action.user === subject || isNamed(by);
    case 'instances':
    case 'release':
    case 'skip':
    case 'sleep':
    case 'wake':
    case 'limit':
      return action.app === subject;
    case 'replace':
    case 'relieve':
    case 'evict':
    case 'data':
      return action.app === subject || isNamed(action.peer);
    case 'reassign':
      return action.stream === subject || isNamed(action.from) || isNamed(action.to);
    case 'throttle':
      return action.app === subject || action.client === subject || isNamed(by);
    case 'dns':
      return subject === 'dns' || action.address === subject || isNamed(action.peer);
    case 'maintenance':
      return subject === 'maintenance' || isNamed(action.peer);
    case 'seed':
      return action.stream === subject;
    case 'admit':
      return action.stream === subject || isNamed(action.peer);
    case 'quarantine':
    case 'readmit':
    case 'damp':
      return isNamed(action.peer);
  }
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    decisions: Decision;
  }
}
