import {
  activityOf,
  isOpenRequest,
  type MaintenanceReport,
  type MaintenanceTurn,
  type NodeArchive,
  type PeerReport,
  problemsIn,
  type SelfTestResult,
  type ServerReport,
} from '../../management/httpApi/index.ts';
import { requestStalledMsMax, restMs, sparingMachinesMin } from './limits.ts';
import type { Steadiness } from './steadiness.ts';
import { requestFor, withFailedTurn, withLastingReboot, withTurn } from './turnRecord.ts';
import { upgradedPeers } from './upgradeRecord.ts';

/** The state of the program that changes a machine during a turn. `none`: it has not begun, or was interrupted. */
export type JobState =
  { readonly kind: 'none' | 'running' | 'done' } | { readonly kind: 'failed'; readonly reason: string };

/** The outcome of a recent search for updates, which also downloads them. */
export type Preparation =
  | { readonly kind: 'due' }
  | { readonly kind: 'failed'; readonly reason: string }
  /** `node`: a release that is unpacked beside the one that runs. */
  | { readonly kind: 'ready'; readonly server: ServerReport; readonly node: NodeArchive | undefined };

/** The facts about maintenance as one peer has them. */
export interface OwnMachine {
  readonly name: string;
  readonly id: string;
  readonly bootId: string;
  readonly nodeVersion: string;
  readonly peers: readonly PeerReport[];
  /** The policy lets the loop act, and its window is open. */
  readonly isDue: boolean;
  readonly allowsDowntime: boolean;
  readonly preparation: Preparation;
  /** Why its last attempt has not begun, until it may try again. */
  readonly setback: string | undefined;
  readonly isDrained: boolean;
  readonly job: JobState;
  /** Since it began to recover. `lack`: the copies that the system still lacks. */
  readonly health: Pick<Steadiness, 'steadyMs' | 'lastingProblem'>;
  readonly lack: string | undefined;
  /** How long no machine has taken a step, and the time from which that is a fault. */
  readonly stalledMs: number;
  readonly timeoutMs: number;
}

export type TurnStep =
  | { readonly kind: 'wait'; readonly obstacle?: string | undefined }
  | { readonly kind: 'prepare' }
  /** Tells the request that this machine has done all that it can. */
  | { readonly kind: 'report'; readonly peer: string; readonly leftover?: string | undefined }
  | { readonly kind: 'giveUp'; readonly reason: string }
  /** Checks that the system can spare the machine, tests it, and takes the turn. */
  | { readonly kind: 'begin'; readonly node: NodeArchive | undefined; readonly allowsDowntime: boolean }
  | { readonly kind: 'drain' }
  | { readonly kind: 'advance'; readonly phase: MaintenanceTurn['phase'] }
  | { readonly kind: 'install' }
  /** Runs the self-test, and applies `afterTest`. */
  | { readonly kind: 'test' }
  /** Checks the drain again, and reboots. */
  | { readonly kind: 'reboot' }
  | { readonly kind: 'fail'; readonly reason: string }
  | { readonly kind: 'end'; readonly obstacle?: string | undefined };

/** Returns the next step of one peer. No peer manages a round: each follows the record. */
export function nextTurnStep(record: MaintenanceReport, own: OwnMachine): TurnStep {
  const { turn } = record;
  const ofRequest = stepOfRequest(record, own);
  if (ofRequest !== undefined) return ofRequest;
  if (turn?.peerId === own.id) return stepInTurn(record, turn, own);

  // MAINT-2: time never ends a turn.
  const isGone = own.peers.some((peer) => peer.id === turn?.peerId && isGoneForGood(peer));
  if (isGone) return { kind: 'end' };

  const isWanted = own.isDue || requestFor(record, own.name) !== undefined;
  if (!isWanted) return { kind: 'wait' };

  return turn === undefined ? stepBeforeTurn(record, own) : { kind: 'wait', obstacle: textOfTurn(turn) };
}

/** A request must not wait for days, and then take a machine at any hour. */
function stepOfRequest({ request, turn }: MaintenanceReport, own: OwnMachine): TurnStep | undefined {
  if (!isOpenRequest(request)) return undefined;

  const isMember = (name: string): boolean => own.peers.some((peer) => peer.name === name && !isGoneForGood(peer));
  const gone = request.waiting.find(({ name }) => own.peers.some((peer) => peer.name === name) && !isMember(name));
  if (gone !== undefined) return { kind: 'report', peer: gone.name };

  if (turn !== undefined && own.stalledMs > own.timeoutMs) return { kind: 'giveUp', reason: stallOf(turn, own.peers) };
  if (turn !== undefined || own.stalledMs <= requestStalledMsMax) return undefined;

  const { name, obstacle = 'it does not answer' } = request.waiting[0]!;
  return {
    kind: 'giveUp',
    reason: `${name} has not begun within ${requestStalledMsMax / 60_000} minutes: ${obstacle}`,
  };
}

function stepBeforeTurn(record: MaintenanceReport, own: OwnMachine): TurnStep {
  const { name, preparation, peers } = own;
  const request = requestFor(record, name);
  const finish = (leftover: string | undefined): TurnStep =>
    request === undefined ? { kind: 'wait', obstacle: leftover } : { kind: 'report', peer: name, leftover };

  if (preparation.kind === 'due') return { kind: 'prepare' };
  if (preparation.kind === 'failed') return finish(preparation.reason);

  const { server } = preparation;
  if (server.changesRelease) return finish(releaseChangeText);

  const needsPackages = server.updates > 0 || needsReboot(record, name, server);
  const node = preparation.node?.version === record.rejectedNode ? undefined : preparation.node;
  if (!needsPackages && node === undefined) return finish(leftoverOf(record, name, server));

  const allowsDowntime = own.allowsDowntime || request?.allowsDowntime === true;
  const obstacle = absenceIn(peers) ?? (allowsDowntime ? undefined : shortageIn(peers)) ?? own.setback;
  if (obstacle !== undefined) return { kind: 'wait', obstacle };

  // One change at a time, so that a failure has one cause.
  return { kind: 'begin', node: needsPackages ? undefined : node, allowsDowntime };
}

function stepInTurn(record: MaintenanceReport, turn: MaintenanceTurn, own: OwnMachine): TurnStep {
  const absence = absenceIn(own.peers);

  switch (turn.phase) {
    case 'draining': {
      const isWanted = own.isDue || requestFor(record, own.name) !== undefined;
      const obstacle = isWanted ? (absence ?? own.setback) : 'its window or its round has ended during its drain';
      if (obstacle !== undefined) return { kind: 'end', obstacle };

      return own.isDrained ? { kind: 'advance', phase: 'installing' } : { kind: 'drain' };
    }
    case 'installing':
      return stepOfInstallation(turn, own, absence ?? own.setback);
    case 'testing':
      return { kind: 'test' };
    case 'rebooting':
      if (own.bootId !== turn.bootId) return { kind: 'advance', phase: 'testing' };

      return stepOfReboot(record, own, absence ?? own.setback);
    case 'recovering':
      if (turn.node && turn.node.version !== own.nodeVersion) return { kind: 'fail', reason: takenBackText(own) };
      if (own.health.lastingProblem !== undefined) return { kind: 'fail', reason: own.health.lastingProblem };

      return own.lack === undefined && own.health.steadyMs >= restMs
        ? { kind: 'end' }
        : { kind: 'wait', obstacle: own.lack };
    case 'failed':
      return { kind: 'wait', obstacle: turn.obstacle };
  }
}

/** The machine may be changed in part, so the turn is kept whatever is in the way. */
function stepOfInstallation(turn: MaintenanceTurn, own: OwnMachine, obstacle: string | undefined): TurnStep {
  const { job, isDrained, preparation } = own;
  if (job.kind === 'failed') return { kind: 'fail', reason: job.reason };
  if (job.kind === 'done') return { kind: 'advance', phase: 'testing' };
  if (job.kind === 'running') return { kind: 'wait' };
  if (obstacle !== undefined) return { kind: 'wait', obstacle };

  // A repeated turn must see a corrected package.
  if (turn.node === undefined) {
    if (preparation.kind === 'due') return { kind: 'prepare' };
    if (preparation.kind === 'failed') return { kind: 'wait', obstacle: preparation.reason };
    if (preparation.server.changesRelease) return { kind: 'fail', reason: releaseChangeText };
  }

  return isDrained ? { kind: 'install' } : { kind: 'drain' };
}

/** MAINT-4: only a reboot proves a new kernel, so the turn is kept until then, if need be until the next window. */
function stepOfReboot({ request }: MaintenanceReport, own: OwnMachine, obstacle: string | undefined): TurnStep {
  if (obstacle !== undefined) return { kind: 'wait', obstacle };

  const isWanted = own.isDrained || own.isDue || isOpenRequest(request);
  return isWanted ? { kind: 'reboot' } : { kind: 'wait', obstacle: postponedText };
}

const postponedText = 'it was held up, and waits for the next window or for selfman machine update';

/** The state of a machine after an installation or a reboot. */
export interface TestedMachine {
  readonly results: readonly SelfTestResult[];
  readonly server: ServerReport;
  readonly bootId: string;
}

/** MAINT-4: a machine that has lost a kind of work neither reboots nor lets the next one begin. */
export function afterTest(record: MaintenanceReport, turn: MaintenanceTurn, tested: TestedMachine): MaintenanceReport {
  const { server, bootId } = tested;
  const regression = regressionIn(turn, tested);
  if (regression !== undefined) return withFailedTurn(record, turn, regression);

  const hasRebooted = turn.bootId !== undefined;
  const mustReboot = !hasRebooted && turn.node === undefined && needsReboot(record, turn.peer, server);
  if (mustReboot) return withTurn(record, turn, { phase: 'rebooting', bootId });

  const noted = hasRebooted ? withLastingReboot(record, turn.peer, server.rebootReason) : record;
  return withTurn(noted, turn, { phase: 'recovering' });
}

function regressionIn({ passed, node }: MaintenanceTurn, { results, server }: TestedMachine): string | undefined {
  if (node !== undefined && server.nodeVersion !== node.version) return takenBackText(server);

  const lost = problemsIn(results).find(({ kind }) => passed.includes(kind));
  return lost && `it no longer passes the self-test "${lost.kind}". ${lost.problem}`;
}

function takenBackText({ nodeVersion }: { readonly nodeVersion: string }): string {
  return `the new Node was taken back, and it runs ${nodeVersion} again`;
}

/** The round of an operator gives a reason that has outlasted a reboot one more. */
function needsReboot(record: MaintenanceReport, peer: string, { rebootReason }: ServerReport): boolean {
  const mayRetry = requestFor(record, peer)?.waiting.some(({ name, hasRebooted }) => name === peer && !hasRebooted);

  return rebootReason !== undefined && (rebootReason !== record.lastingReboots?.[peer] || mayRetry === true);
}

const releaseChangeText =
  'its apt sources name another release of the distribution. Correct them, or use selfman machine replace';

/** Returns what is outdated on a machine, and cannot be fixed by a turn. */
export function leftoverOf(record: MaintenanceReport, peer: string, server: ServerReport): string | undefined {
  const { rebootReason, keptBack, checkProblem, newerNode, changesRelease } = server;

  if (changesRelease) return releaseChangeText;
  if (checkProblem !== undefined) return checkProblem;
  if (rebootReason !== undefined && !needsReboot(record, peer, server)) return `also after its reboot, ${rebootReason}`;
  if (keptBack.length > 0) return `apt keeps back ${keptBack[0]}, which is held or would remove another package`;

  const isRejected = newerNode !== undefined && newerNode.version === record.rejectedNode;
  return isRejected ? `Node ${newerNode.version} was taken back` : undefined;
}

/** MAINT-3: no machine is taken while another one is away. */
export function absenceIn(peers: readonly PeerReport[]): string | undefined {
  const absent = upgradedPeers(peers).find(({ status }) => status !== 'alive');

  return absent && `peer ${absent.name} is away`;
}

export function shortageIn(peers: readonly PeerReport[]): string | undefined {
  const machines = new Set(upgradedPeers(peers).map(({ zone, host }) => `${zone} ${host}`));

  return machines.size < sparingMachinesMin
    ? `a system of fewer than three machines cannot spare one. ${downtimeAdvice}`
    : undefined;
}

export const downtimeAdvice =
  'To accept the downtime, set maintenance.downtime: allow, or run selfman machine update --allow-downtime';

export function textOfTurn(turn: MaintenanceTurn): string {
  return `the machine of ${turn.peer} ${activityOf(turn)}`;
}

/** Explains a turn that takes too long. */
export function stallOf(turn: MaintenanceTurn, peers: readonly PeerReport[]): string {
  const isAlive = peers.some(({ id, status }) => id === turn.peerId && status === 'alive');
  if (!isAlive) return `the machine of ${turn.peer} has not returned`;

  return `the machine of ${turn.peer} still ${activityOf(turn)}${turn.obstacle === undefined ? '' : `: ${turn.obstacle}`}`;
}

export function isGoneForGood({ status, isExpelled, isReplaced }: PeerReport): boolean {
  return status === 'left' || isExpelled === true || isReplaced;
}
