import { type AnyDefinition, upgrade } from '../../foundation/component/index.ts';
import { type CallableProgram, definitionOf, putJson, type Turn } from '../../sdk/appSdk/core/index.ts';
import { balanceOf, type LedgerEntry, type Payment, paymentKey } from './ledgerCheck.ts';

export const accountType = 'account';
/** The account that payments call. It calls no other, so there is no cycle. */
export const auditor = 'auditor';
export const handlerMsMax = 20_000;

/** The clock and timers of the process that runs a handler. */
export interface AccountHost {
  nowMs(): number;
  after(delayMs: number, run: () => void): void;
}

type Handler = (turn: Turn, payment: Payment, host: AccountHost) => void;

const first = definitionOf(accountType, {});
const second: AnyDefinition = definitionOf(accountType, {
  version: 2,
  upgrade: upgrade(
    first,
    (ledger): unknown => ({ ledger }),
    (state) => (state as { ledger: unknown }).ledger,
  ),
});

/** Version 1 keeps the ledger as its state, and version 2 in a field. */
function ledgerOf({ memory: { state } }: Turn): LedgerEntry[] {
  return Array.isArray(state) ? state : (state as { ledger: LedgerEntry[] }).ledger;
}

/** Returns the length of the ledger afterwards. */
function book(turn: Turn, kind: LedgerEntry[0], id: number, amount = 0): number {
  return ledgerOf(turn).push([kind, id, amount]);
}

function pay(turn: Turn, payment: Payment, host: AccountHost): void {
  const { id, to, amount, remindAfterMs } = payment;
  const remindAtMs = host.nowMs() + remindAfterMs;
  const length = book(turn, 'pay', id, -amount);

  turn.send({ type: accountType, name: to }, 'credit', [payment]);
  turn.setTimer('remind', String(id), remindAtMs, { ...payment, remindAtMs });
  turn.emit('paid', id);
  turn.work = { checks: [], ranges: [], commands: [putJson(paymentKey(id), id)] };

  // The failure comes last, so that there are effects to undo.
  if (balanceOf(ledgerOf(turn)) < 0) turn.fail(length - 1);
  else turn.finish(length);
}

const handlers: Readonly<Record<string, Handler>> = {
  pay,
  paySlowly: (turn, payment, host) => host.after(payment.remindAfterMs / 4, () => pay(turn, payment, host)),
  payAudited(turn, payment, host) {
    const to = { type: accountType, name: auditor };
    const call = {
      to,
      action: 'call',
      method: 'audit',
      args: JSON.stringify([payment]),
      timeoutMs: handlerMsMax,
    } as const;
    turn.call(call, ({ kind }) => (kind === 'returned' ? pay(turn, payment, host) : turn.fail(ledgerOf(turn).length)));
  },
  audit: (turn, { id }) => turn.finish(book(turn, 'audit', id)),
  credit: (turn, { id, amount }) => turn.finish(book(turn, 'credit', id, amount)),
  remind: (turn, { id, remindAtMs = 0 }, host) =>
    turn.finish(book(turn, host.nowMs() < remindAtMs ? 'early' : 'timer', id)),
  length: (turn) => turn.finish(ledgerOf(turn).length),
  ledger: (turn) => turn.finish(ledgerOf(turn)),
};

/** Accounts that write all that happens to them into a ledger. A call returns or throws the length of that. */
export function accountProgram(version: 1 | 2, host: AccountHost): CallableProgram {
  return {
    definition: version === 1 ? first : second,
    initial: version === 1 ? '[]' : '{"ledger":[]}',
    calls: Object.keys(handlers),
    timeoutMs: handlerMsMax,
    sleepAfterMs: version === 1 ? 300 : 10_000,
    run: (turn) => handlers[turn.invocation.handler]!(turn, JSON.parse(turn.invocation.args)[0], host),
  };
}
