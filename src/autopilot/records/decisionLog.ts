import { writeAttemptsMax } from '../limits.ts';
import type { Loop, Wish } from '../loop.ts';
import type { Decision, DecisionState } from './decision.ts';
import { putOf, type RecordCalls } from './recordCalls.ts';
import { decisionCountKey, decisionKey, outdatedKey } from './recordKeys.ts';

/** A decision whose record exists. */
export interface OpenDecision {
  readonly decision: Decision;
  /** Writes what came of it. */
  update(state: DecisionState, more?: Pick<Decision, 'failure' | 'tookMs' | 'after'>): void;
}

/** Writes the decisions of this peer. The system keeps the last ones (`decisionsMax`). */
export class DecisionLog {
  readonly #calls: RecordCalls;
  readonly #by: string;
  readonly #wallMs: () => number;

  constructor(calls: RecordCalls, by: string, wallMs: () => number) {
    this.#calls = calls;
    this.#by = by;
    this.#wallMs = wallMs;
  }

  /** `done` gets undefined if the record could not be written. */
  begin(
    { name: loop, axis }: Pick<Loop, 'name' | 'axis'>,
    { action, evidence, expected }: Omit<Wish, 'gain'>,
    state: DecisionState,
    done: (open: OpenDecision | undefined) => void,
  ): void {
    const about = { loop, axis, by: this.#by, action, evidence: rounded(evidence), expected: rounded(expected) };
    this.#calls.call({ kind: 'increment', key: decisionCountKey, by: 1 }, (answer) => {
      if (answer?.kind !== 'integer') return done(undefined);
      const number = Number(answer.value);
      const decision = { number, atMs: this.#wallMs(), ...about, state };
      const commands = [putOf(decisionKey(number), decision), { kind: 'delete', keys: [outdatedKey(number)] } as const];
      this.#calls.call({ kind: 'transaction', checks: [], ranges: [], commands }, (told) =>
        done(told?.kind === 'executed' ? this.#open(decision) : undefined),
      );
    });
  }

  #open(decision: Decision): OpenDecision {
    const open = {
      decision,
      update: (state: DecisionState, more: Partial<Decision> = {}): void => {
        open.decision = { ...open.decision, ...more, state };
        this.#store(open, writeAttemptsMax);
      },
    };
    return open;
  }

  #store(open: OpenDecision, attempts: number): void {
    this.#calls.write(decisionKey(open.decision.number), open.decision, (isDone) => {
      if (!isDone && attempts > 1) this.#store(open, attempts - 1);
    });
  }
}

/** Three digits are enough to understand a decision. */
function rounded(figures: Wish['evidence']): Wish['evidence'] {
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Number(value.toPrecision(3))]));
}
