import { putOf, type RecordClient, systemRecords, writeAttemptsMax } from '../../../store/records/index.ts';
import { decisionsMax } from '../limits.ts';
import type { Loop, Proposal } from '../loop.ts';
import type { Decision, DecisionState } from './decision.ts';

const { decisions, decisionCount } = systemRecords;

/** A decision whose record exists. */
export interface OpenDecision {
  readonly decision: Decision;
  /** Writes its outcome. */
  update(state: DecisionState, more?: Pick<Decision, 'failure' | 'tookMs' | 'after'>): void;
}

/** Writes the decisions of this peer. The system keeps the last ones (`decisionsMax`). */
export class DecisionLog {
  readonly #records: RecordClient;
  readonly #by: string;
  readonly #wallMs: () => number;

  constructor(calls: RecordClient, by: string, wallMs: () => number) {
    this.#records = calls;
    this.#by = by;
    this.#wallMs = wallMs;
  }

  /** `done` gets undefined if the record could not be written. */
  begin(
    { name: loop, axis }: Pick<Loop, 'name' | 'axis'>,
    { action, evidence, expected }: Omit<Proposal, 'gain'>,
    state: DecisionState,
    done: (open: OpenDecision | undefined) => void,
  ): void {
    const about = { loop, axis, by: this.#by, action, evidence: rounded(evidence), expected: rounded(expected) };
    this.#records.call({ kind: 'increment', key: decisionCount.key, by: 1 }, (answer) => {
      if (answer?.kind !== 'integer') return done(undefined);
      const number = Number(answer.value);
      const decision = { number, atMs: this.#wallMs(), ...about, state };
      const outdated = decisions.numbered(Math.max(0, number - decisionsMax)).key;
      const commands = [putOf(decisions.numbered(number), decision), { kind: 'delete', keys: [outdated] } as const];
      this.#records.commit([], commands, (outcome) => done(outcome === 'done' ? this.#open(decision) : undefined));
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
    this.#records.put(decisions.numbered(open.decision.number), open.decision, (isDone) => {
      if (!isDone && attempts > 1) this.#store(open, attempts - 1);
    });
  }
}

/** Three digits are enough to understand a decision. */
function rounded(figures: Proposal['evidence']): Proposal['evidence'] {
  return Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, Number(value.toPrecision(3))]));
}
