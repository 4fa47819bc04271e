import type { Key } from '../../../foundation/base/index.ts';
import type {
  Answer,
  Command,
  CommandOf,
  Obstacle,
  ReservationHolder,
  SimpleAnswer,
  Work,
} from '../../command/index.ts';
import { leaseMsMax, reservationLabelMax, reservationsMax, sharersMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { validateKey } from '../validation.ts';

type Reserve = CommandOf<'reserve'>;
type Renew = CommandOf<'renew'>;

/**
 * Reserves a key, without waiting. A client that is refused compares its age with that of the holder, and then either
 * retries or releases its own reservations.
 */
export function reserve(data: StateData, command: Reserve): Answer {
  const { key, holder, label, isExclusive, leaseMs } = command;
  const refused = validateKey(key, data.level) ?? refuse(command);
  if (refused !== undefined) return refused;

  const sinceMs = command.sinceMs ?? data.timeMs;
  const { reservations, timeMs } = data;
  const known = reservations.get(key);
  const others = (known?.holders ?? []).filter(({ id }) => id !== holder);
  if (others.length > 0 && (isExclusive || known?.isExclusive)) return answer(sinceMs, obstacleOf(others, timeMs));

  const isFull = known === undefined ? reservations.count >= reservationsMax : others.length >= sharersMax;
  if (isFull) return { kind: 'error', problem: 'tooLarge', text: 'too much is reserved here: try again later' };

  const wasExclusive = known?.isExclusive ?? false;
  const row = {
    isExclusive: isExclusive || wasExclusive,
    holders: [...others, until(data, holder, label, sinceMs, leaseMs)],
  };
  reservations.set(key, row);
  if (row.isExclusive && !wasExclusive) data.noteLock(key, label);
  return answer(sinceMs);
}

/** Renews a reservation. A lost one is not taken again, because the key may have been written meanwhile (TX-21). */
export function renew(data: StateData, { key, holder, isExclusive, leaseMs }: Renew): SimpleAnswer {
  const { reservations, timeMs } = data;
  const row = reservations.get(key);
  const own = row?.holders.find(({ id }) => id === holder);
  if (row === undefined || own === undefined || !reservations.isHeld(key, holder, isExclusive)) {
    return answer(timeMs, obstacleOf(row?.holders ?? [], timeMs));
  }

  const untilMs = Math.max(own.untilMs, timeMs + Math.min(leaseMs, leaseMsMax));
  reservations.set(key, { ...row, holders: row.holders.map((one) => (one === own ? { ...own, untilMs } : one)) });
  return answer(own.sinceMs);
}

export function release(data: StateData, { key, holder }: CommandOf<'release'>): Answer {
  const { reservations } = data;
  const row = reservations.get(key);
  if (row !== undefined && reservations.isHeld(key, holder, false)) {
    const holders = row.holders.filter(({ id }) => id !== holder);
    if (holders.length > 0) reservations.set(key, { ...row, holders });
    else free(data, key, row.isExclusive);
  }
  return { kind: 'ok', version: data.version };
}

/** Log time has advanced: reservations whose lease has ended are released. */
export function endLeases(data: StateData): void {
  for (const key of data.reservations.sweep(data.timeMs)) data.noteRelease(key);
}

/** Whether all reservations on which a transaction depends are still held (TX-21). */
export function checkReservations({ reservations }: StateData, { commands }: Pick<Work, 'commands'>): boolean {
  return commands.every((one) => one.kind !== 'renew' || reservations.isHeld(one.key, one.holder, one.isExclusive));
}

/** The holders whose reservations a command may ignore. */
export function holdersIn(command: Command): readonly string[] {
  if (command.kind !== 'transaction' && command.kind !== 'prepare') return nobody;
  let holders = nobody;
  for (const one of command.commands)
    if (one.kind === 'renew' && !holders.includes(one.holder)) holders = [...holders, one.holder];
  return holders;
}

const nobody: readonly string[] = [];

function free(data: StateData, key: Key, wasExclusive: boolean): void {
  data.reservations.delete(key);
  if (wasExclusive) data.noteRelease(key);
}

function refuse({ label, holder, leaseMs }: Reserve): Answer | undefined {
  const isNamed = holder.length <= reservationLabelMax && label.length <= reservationLabelMax;
  if (!isNamed || !(leaseMs > 0 && leaseMs <= leaseMsMax)) {
    const text = `a lease lasts for up to ${leaseMsMax} ms, and names of holders are of up to ${reservationLabelMax} characters`;
    return { kind: 'error', problem: 'malformed', text };
  }

  return undefined;
}

function until({ timeMs }: StateData, id: string, label: string, sinceMs: number, leaseMs: number): ReservationHolder {
  return { id, label, sinceMs, untilMs: timeMs + leaseMs };
}

/** The oldest of the holders. A client that is older than this one is older than all of them. */
function obstacleOf(others: readonly ReservationHolder[], timeMs: number): Obstacle {
  const [oldest] = [...others].sort((a, b) => a.sinceMs - b.sinceMs || (a.id < b.id ? -1 : 1));
  if (oldest === undefined) return { holder: '', label: '', sinceMs: timeMs, remainingMs: 0 };
  const { id, label, sinceMs, untilMs } = oldest;
  return { holder: id, label, sinceMs, remainingMs: untilMs - timeMs };
}

function answer(sinceMs: number, obstacle?: Obstacle): SimpleAnswer & { readonly kind: 'reserved' } {
  return { kind: 'reserved', sinceMs, obstacle };
}
