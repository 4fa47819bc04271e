import {
  isOpenRequest,
  type MaintenanceReport,
  type MaintenanceRequest,
  type MaintenanceTurn,
} from '../../management/httpApi/index.ts';
import { asLine } from './reasonLine.ts';

// Each change runs in a transaction, and returns its input if the record has moved on meanwhile.

/** MAINT-1: one machine at most has a turn. */
export function withNewTurn(record: MaintenanceReport, turn: MaintenanceTurn): MaintenanceReport {
  return record.turn === undefined ? { ...withWaitingObstacle(record, turn.peer, undefined), turn } : record;
}

/** Changes the turn, if it is still as it was `seen`. */
export function withTurn(
  record: MaintenanceReport,
  seen: MaintenanceTurn,
  fields: Partial<MaintenanceTurn>,
): MaintenanceReport {
  if (!isAt(record, seen)) return record;

  const obstacle = fields.obstacle && asLine(fields.obstacle);
  return { ...record, turn: { ...seen, ...fields, obstacle } };
}

/** MAINT-2: a failed turn stays, and so stops all others. */
export function withFailedTurn(record: MaintenanceReport, seen: MaintenanceTurn, reason: string): MaintenanceReport {
  if (!isAt(record, seen)) return record;

  const failed = withTurn(record, seen, { phase: 'failed', obstacle: reason });
  const rejectedNode = seen.node?.version ?? record.rejectedNode;
  return { ...withFailedRequest(failed, `${seen.peer} has failed: ${reason}`), rejectedNode };
}

export function withoutTurn(record: MaintenanceReport, seen: MaintenanceTurn): MaintenanceReport {
  return isAt(record, seen) ? { ...record, turn: undefined } : record;
}

/** `reason`: why the machine still needs a reboot after one. */
export function withLastingReboot(
  record: MaintenanceReport,
  peer: string,
  reason: string | undefined,
): MaintenanceReport {
  const others = Object.entries(record.lastingReboots ?? {}).filter(([name]) => name !== peer);
  const lastingReboots = Object.fromEntries(reason === undefined ? others : [...others, [peer, reason]]);

  return { ...withWaiting(record, peer, { hasRebooted: true }), lastingReboots };
}

/**
 * Begins the round of an operator. A machine that has failed repeats its turn first, so it must pass its tests before
 * another one begins. After a change of Node it has the old one again, and needs no such proof.
 */
export function withRequest(record: MaintenanceReport, request: MaintenanceRequest): MaintenanceReport {
  const { turn, lastingReboots } = record;
  const begun = { request, lastingReboots, rejectedNode: request.node === undefined ? record.rejectedNode : undefined };
  if (turn?.phase !== 'failed') return { ...begun, turn };
  if (turn.node !== undefined) return begun;

  const allowsDowntime = turn.allowsDowntime || request.allowsDowntime;
  return {
    ...begun,
    turn: { ...turn, id: request.id, phase: 'installing', allowsDowntime, bootId: undefined, obstacle: undefined },
  };
}

export function withFailedRequest(record: MaintenanceReport, reason: string): MaintenanceReport {
  const { request } = record;

  return isOpenRequest(request) ? { ...record, request: { ...request, failure: asLine(reason) } } : record;
}

/** `leftover`: what that machine could not update. */
export function withoutWaiting(record: MaintenanceReport, peer: string, leftover?: string): MaintenanceReport {
  const request = requestFor(record, peer);
  if (request === undefined) return record;

  const waiting = request.waiting.filter(({ name }) => name !== peer);
  const leftovers = [...(request.leftovers ?? []), ...(leftover === undefined ? [] : [`${peer}: ${asLine(leftover)}`])];
  return { ...record, request: { ...request, waiting, leftovers } };
}

export function withWaitingObstacle(
  record: MaintenanceReport,
  peer: string,
  text: string | undefined,
): MaintenanceReport {
  return withWaiting(record, peer, { obstacle: text && asLine(text) });
}

function withWaiting(
  record: MaintenanceReport,
  peer: string,
  fields: Partial<MaintenanceRequest['waiting'][number]>,
): MaintenanceReport {
  const { request } = record;
  if (!isOpenRequest(request)) return record;

  const waiting = request.waiting.map((one) => (one.name === peer ? { ...one, ...fields } : one));
  return { ...record, request: { ...request, waiting } };
}

/** Returns the request that waits for a peer. */
export function requestFor({ request }: MaintenanceReport, peer: string): MaintenanceRequest | undefined {
  return isOpenRequest(request) && request.waiting.some(({ name }) => name === peer) ? request : undefined;
}

function isAt({ turn }: MaintenanceReport, { id, phase }: MaintenanceTurn): boolean {
  return turn?.id === id && turn.phase === phase;
}

declare module '../../store/records/index.ts' {
  interface RecordValues {
    machineUpdates: MaintenanceReport;
  }
}
