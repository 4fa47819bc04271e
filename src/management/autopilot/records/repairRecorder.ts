import type { CellHint, MembersChange } from '../../../store/cell/index.ts';
import { outcomeMsMax, repairCheckMs } from '../limits.ts';
import type { DecisionLog, OpenDecision } from './decisionLog.ts';

/** The interface by which the recorder reaches its peer. */
export interface RepairRecorderHost {
  after(delayMs: number, run: () => void): void;
  hintOf(cell: string): CellHint | undefined;
}

/** Records the repairs that the leaders on this peer propose. A repair is done when a leader has published its result. */
export class RepairRecorder {
  readonly #log: DecisionLog;
  readonly #host: RepairRecorderHost;

  constructor(log: DecisionLog, host: RepairRecorderHost) {
    this.#log = log;
    this.#host = host;
  }

  onProposed(change: MembersChange): void {
    const { cell, added, removed, lost, leaving, replicas } = change;
    const action = { kind: 'repair', cell, added, removed } as const;
    const evidence = { lost: lost.length, leaving: leaving.length, copies: replicas };
    let open: OpenDecision | undefined;
    let isCommitted: boolean | undefined;

    const record = (): void => {
      if (isCommitted === true) open?.update('done');
      if (isCommitted === false) open?.update('failed', { failure: 'another change of the cell came first' });
    };

    this.#log.begin({ name: 'repair', axis: 'heal' }, { action, evidence, expected: {} }, 'begun', (opened) => {
      open = opened;
      record();
    });

    this.#await(change, outcomeMsMax, (outcome) => {
      isCommitted = outcome;
      record();
    });
  }

  #await(change: MembersChange, leftMs: number, done: (isCommitted: boolean) => void): void {
    const hint = this.#host.hintOf(change.cell);
    if (hint !== undefined && hint.epoch >= change.epoch) {
      const isMember = (id: string): boolean => hint.members.some((member) => member.id === id);
      done(change.added.every(isMember) && !change.removed.some(isMember));
    } else if (leftMs > 0) this.#host.after(repairCheckMs, () => this.#await(change, leftMs - repairCheckMs, done));
  }
}
