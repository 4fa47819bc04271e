import type { Outcome } from '../../sdk/appSdk/core/index.ts';

const openingBalance = 100;

export interface Payment {
  readonly id: number;
  readonly to: string;
  readonly amount: number;
  readonly remindAfterMs: number;
  readonly remindAtMs?: number;
}

/** `early`: a timer has fired before its time. */
export type LedgerEntry = readonly [kind: 'pay' | 'credit' | 'timer' | 'early' | 'audit', id: number, amount: number];

/** A call as its caller saw it. Without a payment it only reads, and without an end its process has died. */
export interface ObservedCall {
  readonly name: string;
  readonly payment: Payment | undefined;
  readonly beganMs: number;
  end?: { readonly atMs: number; readonly outcome: Outcome };
}

export interface Evidence {
  readonly calls: readonly ObservedCall[];
  readonly ledgers: ReadonlyMap<string, readonly LedgerEntry[]>;
  /** The ids of the payments in the keys and in the events that were committed, once for each write. */
  readonly keys: readonly number[];
  readonly events: readonly number[];
}

export function paymentKey(id: number): string {
  return `payment/${id}`;
}

export function balanceOf(ledger: readonly LedgerEntry[]): number {
  return ledger.reduce((sum, [, , amount]) => sum + amount, openingBalance);
}

/** Compares the final ledgers with what the callers saw. A ledger is the order in which its calls must have happened. */
export function ledgerViolations(evidence: Evidence): readonly string[] {
  const { calls, ledgers } = evidence;
  const total = [...ledgers.values()].reduce((sum, ledger) => sum + balanceOf(ledger), 0);

  const ofNames = [...ledgers].flatMap(([name, ledger]) => {
    const own = calls.filter((call) => call.name === name);
    return [...own.flatMap((call) => problemOfCall(call, own, ledger) ?? []), ...disordersOf(name, ledgers)];
  });
  const ofTotal = total === openingBalance * ledgers.size ? [] : [`CALL-4: the accounts have ${total} together`];
  return [...miscounts(evidence), ...ofNames, ...ofTotal];
}

function idsOf(entries: readonly LedgerEntry[], wanted: LedgerEntry[0]): readonly number[] {
  return entries.filter(([kind]) => kind === wanted).map(([, id]) => id);
}

function miscounts({ calls, ledgers, keys, events }: Evidence): readonly string[] {
  const entries = [...ledgers.values()].flat();
  const paid = idsOf(entries, 'pay');
  const audited = idsOf(entries, 'audit');
  const effects = [
    ['CALL-3', 'keys', keys],
    ['CALL-3', 'events', events],
    ['CALL-4', 'messages', idsOf(entries, 'credit')],
    ['CALL-5', 'punctual timers', idsOf(entries, 'timer')],
  ] as const;

  return calls.flatMap(({ payment }) => {
    const countIn = (ids: readonly number[]): number => ids.filter((id) => id === payment?.id).length;
    const times = countIn(paid);
    if (times > 1 || countIn(audited) > 1) return `CALL-2: payment ${payment?.id} or its audit took effect repeatedly`;

    return effects
      .filter(([, , ids]) => countIn(ids) !== times)
      .map(
        ([rule, what, ids]) => `${rule}: payment ${payment?.id} happened ${times} times, with ${countIn(ids)} ${what}`,
      );
  });
}

/** Returns the length of the ledger that a call has seen last, if it got an answer from its handler. */
function lengthSeenBy({ end }: ObservedCall): number | undefined {
  return end?.outcome.kind === 'returned' || end?.outcome.kind === 'thrown' ? Number(end.outcome.text) : undefined;
}

function problemOfCall(call: ObservedCall, all: readonly ObservedCall[], ledger: readonly LedgerEntry[]) {
  const { name, payment, beganMs, end } = call;
  const subject = `the call of ${name} at ${beganMs.toFixed(1)}`;
  const length = lengthSeenBy(call);
  const index = ledger.findIndex(([kind, id]) => kind === 'pay' && id === payment?.id);

  const isUnknown = end === undefined || (end.outcome.kind === 'failed' && end.outcome.problem === 'unknown');
  const isPaid = payment !== undefined && end?.outcome.kind === 'returned';
  if (index >= 0 && !isPaid && !isUnknown) return `CALL-2: ${subject} failed, but took effect`;
  if ((isPaid && index + 1 !== length) || (length ?? 0) > ledger.length)
    return `CALL-1: ${subject} saw entry ${length}, which was lost`;

  const before = index >= 0 ? index : (length ?? Number.POSITIVE_INFINITY);
  const newer = all.find((one) => (one.end?.atMs ?? beganMs) < beganMs && (lengthSeenBy(one) ?? 0) > before);
  return newer && `CALL-1: ${subject} saw ${before} entries, after another had seen ${lengthSeenBy(newer)}`;
}

function disordersOf(sender: string, ledgers: Evidence['ledgers']): readonly string[] {
  const sent = idsOf(ledgers.get(sender)!, 'pay');

  return [...ledgers].flatMap(([receiver, ledger]) => {
    const places = idsOf(ledger, 'credit')
      .map((id) => sent.indexOf(id))
      .filter((place) => place >= 0);
    const isOrdered = places.every((place, i) => place >= (places[i - 1] ?? 0));
    return isOrdered ? [] : `CALL-4: the messages from ${sender} to ${receiver} are out of order`;
  });
}
