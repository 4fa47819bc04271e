import { textOfBytes } from '../base/index.ts';
import type { PeerId } from '../membership/index.ts';
import type { Action } from './action.ts';
import { type Orders, ordersIn } from './governor.ts';
import { returnMs, returnsMax } from './limits.ts';
import type { Decision } from './records/decision.ts';
import { putOf, type RecordCalls } from './records/recordCalls.ts';
import { decisionKey, dutyKey, orderKey } from './records/recordKeys.ts';
import type { DutySight } from './sight.ts';

interface Term {
  readonly term: number;
  readonly peer: PeerId;
}

/**
 * The duties that exist once in a system: they belong to the leader of the reserved cell. A new holder raises the term
 * in the record of the duty, and each order checks that this record is still its own. So an order of a former holder is
 * refused, however late it comes (AUTO-2).
 */
export class Duty {
  readonly #calls: RecordCalls;
  readonly #self: PeerId;
  readonly #wallMs: () => number;
  /** The version of the record that names this peer; undefined while this peer does not hold the duty. */
  #version: number | undefined;
  #decisions: readonly Decision[] = [];

  constructor(calls: RecordCalls, self: PeerId, wallMs: () => number) {
    this.#calls = calls;
    this.#self = self;
    this.#wallMs = wallMs;
  }

  get isHeld(): boolean {
    return this.#version !== undefined;
  }

  /** Takes the duty over, or learns that another peer has done so. `isLeader`: this peer leads the reserved cell. */
  look(isLeader: boolean): void {
    if (!isLeader) {
      this.#version = undefined;
      return;
    }
    this.#calls.read([dutyKey], (records) => {
      const { value, version } = records?.[0] ?? { value: undefined, version: undefined };
      if (version === undefined) return;
      const known = value as Term | undefined;
      if (known?.peer === this.#self && this.#version === version) return this.#readDecisions();
      this.#take((known?.term ?? 0) + 1, version);
    });
  }

  #take(term: number, version: number): void {
    const next: Term = { term, peer: this.#self };
    const checks = [{ key: dutyKey, version }];
    this.#calls.call({ kind: 'transaction', checks, ranges: [], commands: [putOf(dutyKey, next)] }, (answer) => {
      const told = answer?.kind === 'executed' ? answer.answers[0] : undefined;
      this.#version = told?.kind === 'ok' ? told.version : undefined;
    });
  }

  /** Reads the decisions of the last hour. */
  #readDecisions(): void {
    const limits = { rowsMax: decisionsRead, bytesMax: 4 * 1024 * 1024, isDown: true, withValues: true };
    const range = { kind: 'range', from: decisionKey(0), to: decisionKey(Number.MAX_SAFE_INTEGER), ...limits } as const;
    this.#calls.call(range, (answer) => {
      if (answer?.kind !== 'rows') return;
      const decisions = answer.rows.map(({ value }) => JSON.parse(textOfBytes(value)) as Decision);
      const sinceMs = this.#wallMs() - 3_600_000;
      this.#decisions = decisions.filter(({ atMs }) => atMs >= sinceMs);
    });
  }

  /** What the loops of this duty see; undefined while another peer holds it. */
  sight({ replicas, bands }: Orders): DutySight | undefined {
    if (this.#version === undefined) return undefined;
    return { replicas, bands: new Map(Object.entries(bands)), returns: returnsIn(this.#decisions) };
  }

  /** Writes an order for all peers. `ended` gets the reason if that failed. */
  perform(action: Action, ended: (failure: string | undefined) => void): void {
    if (this.#version === undefined) return ended(takenOver);
    const change = (value: unknown): Orders => this.#ordersAfter(action, ordersIn(value));
    this.#calls.update(orderKey, change, [{ key: dutyKey, version: this.#version }], (outcome) => {
      if (outcome === 'written') return ended(undefined);
      this.#version = undefined;
      ended(outcome === 'fenced' ? takenOver : 'the record could not be written');
    });
  }

  #ordersAfter(action: Action, orders: Orders): Orders {
    if (action.kind === 'copies') return { ...orders, replicas: action.replicas };
    if (action.kind !== 'damp') return orders;
    const { [action.peer]: _, ...others } = orders.bands;
    const bands = action.band === 1 ? others : { ...others, [action.peer]: action.band };
    const isThrashing = (returnsIn(this.#decisions).get(action.peer) ?? 0) >= returnsMax;
    const demoted = isThrashing ? { ...orders.demoted, lead: this.#wallMs() + demotedMs } : orders.demoted;
    return { ...orders, bands, demoted };
  }
}

const takenOver = 'another peer has taken over this duty';

/** How long a loop that moves leaders back and forth only advises. */
const demotedMs = 3_600_000;

/** Maximum number of decisions that are read at once: more in an hour are unusual. */
const decisionsRead = 256;

/** How many leaders came back to each peer soon after it had given them away. Only moves for load count. */
export function returnsIn(decisions: readonly Decision[]): ReadonlyMap<PeerId, number> {
  const returns = new Map<PeerId, number>();
  const given = new Map<string, number>();
  for (const { atMs, loop, action, state } of [...decisions].sort((a, b) => a.atMs - b.atMs)) {
    if (action.kind !== 'lead' || loop !== 'lead' || state === 'advice' || state === 'failed') continue;
    const before = given.get(`${action.cell} ${action.to}`);
    if (before !== undefined && atMs - before < returnMs) returns.set(action.to, (returns.get(action.to) ?? 0) + 1);
    given.set(`${action.cell} ${action.from}`, atMs);
  }
  return returns;
}
