import { isInFuture } from '../../foundation/base/index.ts';
import { adviceMs, isOscillating, isReversal } from '../../foundation/control/index.ts';
import type { PeerId } from '../../foundation/membership/index.ts';
import { ManagerTerm, type RecordClient, systemRecords } from '../../store/records/index.ts';
import type { Action } from './action.ts';
import { type Orders, ordersIn } from './governor.ts';
import { returnMs } from './limits.ts';
import { quarantinesAfter } from './quarantine/quarantines.ts';
import type { Decision } from './records/decision.ts';
import type { ManagerSnapshot } from './snapshot.ts';

/** Serves the loops that run once in a system, on the leader of the records' cell. Its writes are fenced (AUTO-2). */
export class ManagerController {
  readonly #records: RecordClient;
  readonly #term: ManagerTerm;
  readonly #wallMs: () => number;
  /** The decisions of the last hour. */
  #decisions: readonly Decision[] = [];

  constructor(calls: RecordClient, self: PeerId, wallMs: () => number) {
    this.#records = calls;
    this.#term = new ManagerTerm(calls, systemRecords.loopManager, self);
    this.#wallMs = wallMs;
  }

  /** Acquires or releases the term. `isLeader`: this peer leads the cell of the records. */
  tick(isLeader: boolean): void {
    if (!isLeader) return this.#term.release();
    const before = this.#term.fence;
    this.#term.acquire((fence) => {
      if (fence !== undefined && fence === before) this.#readDecisions();
    });
  }

  #readDecisions(): void {
    const { decisions } = systemRecords;
    const limits = { rowsMax: decisionsRead, bytesMax: 4 * 1024 * 1024, isDown: true, withValues: true };
    const from = decisions.numbered(0).key;
    const to = decisions.numbered(Number.MAX_SAFE_INTEGER).key;

    this.#records.call({ kind: 'range', from, to, ...limits }, (answer) => {
      if (answer?.kind !== 'rows') return;
      const wallMs = this.#wallMs();
      this.#decisions = answer.rows
        .map(({ value }) => decisions.codec.decode(value))
        .filter(({ atMs }) => atMs >= wallMs - 3_600_000 && !isInFuture(atMs, wallMs));
    });
  }

  /** Returns the input of these loops; undefined while another peer is the manager. */
  snapshot({ replicas, bands }: Orders): ManagerSnapshot | undefined {
    if (this.#term.fence === undefined) return undefined;
    return { replicas, bands: new Map(Object.entries(bands)), returns: returnsIn(this.#decisions) };
  }

  /** Writes an order for all peers. `ended` gets the reason if that failed. */
  perform(action: Action, ended: (failure: string | undefined) => void): void {
    const { fence } = this.#term;
    if (fence === undefined) return ended(takenOver);
    const change = (value: Partial<Orders> | undefined): Orders => this.#ordersAfter(action, ordersIn(value));
    this.#records.update(systemRecords.orders, change, [fence], (outcome) => {
      if (outcome === 'written') return ended(undefined);
      this.#term.release();
      ended(outcome === 'fenced' ? takenOver : 'the record could not be written');
    });
  }

  #ordersAfter(action: Action, orders: Orders): Orders {
    if (action.kind === 'copies') return { ...orders, replicas: action.replicas };
    if (action.kind === 'quarantine' || action.kind === 'readmit')
      return { ...orders, quarantines: quarantinesAfter(action, this.#wallMs(), orders.quarantines) };
    if (action.kind !== 'damp') return orders;

    const { [action.peer]: _, ...others } = orders.bands;
    const bands = action.band === 1 ? others : { ...others, [action.peer]: action.band };
    const isThrashing = isOscillating(returnsIn(this.#decisions).get(action.peer) ?? 0);
    const demoted = isThrashing ? { ...orders.demoted, lead: this.#wallMs() + adviceMs } : orders.demoted;
    return { ...orders, bands, demoted };
  }
}

const takenOver = 'another peer is the manager now';

/** Maximum number of decisions that are read at once: more in an hour are unusual. */
const decisionsRead = 256;

/** How many leaders came back to each peer soon after it had given them away. Only moves for load count. */
export function returnsIn(decisions: readonly Decision[]): ReadonlyMap<PeerId, number> {
  const returns = new Map<PeerId, number>();
  const given = new Map<string, number>();
  for (const { atMs, loop, action, state } of [...decisions].sort((a, b) => a.atMs - b.atMs)) {
    if (action.kind !== 'lead' || loop !== 'lead' || state === 'advice' || state === 'failed') continue;
    const before = given.get(`${action.cell} ${action.to}`);
    if (isReversal(atMs, before, returnMs)) returns.set(action.to, (returns.get(action.to) ?? 0) + 1);
    given.set(`${action.cell} ${action.from}`, atMs);
  }
  return returns;
}
