import type { CellReport } from '../../store/cell/index.ts';
import type { AdminRequest } from '../../store/command/index.ts';
import type { Reply } from '../../store/router/index.ts';
import { arrangementsMost, arrangePatienceMs } from '../limits.ts';
import { seededRandom } from '../seededDraw.ts';
import type { ArrangeStep, Step } from '../step.ts';
import { kindOf } from './actor.ts';
import { type Administered, Operator } from './operator.ts';

/** Prefixes with keys of the clients, of the bank, and without keys. Some begin with others. */
const prefixes = ['k', 'k0', 'k1', 'bank/', 'n'] as const;
/** Replication factors; 0 removes the setting. Never 1: a seed that damages that disk would lose the only copy. */
const degrees = [0, 3, 3, 5, 5, 7] as const;

/** Moves members, transfers leadership and changes replication factors. */
export class AdminOperations extends Operator<ArrangeStep> {
  protected readonly most = arrangementsMost;

  constructor(subject: Administered, record: (step: Step) => void, seed: number) {
    super(subject, record, seededRandom(seed, 0x165667b1));
  }

  /** Sends the request to the leader of the cell that holds the key. */
  perform({ at, wish: request }: ArrangeStep): void {
    const textOf = (reply: Reply | 'lost'): string =>
      reply !== 'lost' && reply.kind === 'done' ? JSON.stringify(reply.answer) : kindOf(reply);
    this.send(`${JSON.stringify(request)} at ${at}`, { kind: 'arrange', at, wish: request }, arrangePatienceMs, textOf);
  }

  protected plan(withinMs: number): void {
    this.later(this.random.fraction() * withinMs, () => {
      const cells = [...this.subject.leaders()].sort((a, b) => (a.from < b.from ? -1 : 1));
      if (cells.length === 0) return;
      const cell = this.random.pick(cells);
      const request = this.#draw(cell);
      const at = request.kind === 'degree' ? request.prefix : cell.from;
      this.recordAndPerform({ kind: 'arrange', atMs: this.subject.nowMs, at, wish: request });
    });
  }

  #draw({ members }: CellReport): AdminRequest {
    const { hosts } = this.subject;
    const peer = this.random.pick(members).id;
    switch (this.random.pick(['lead', 'lead', 'move', 'move', 'degree'] as const)) {
      case 'lead':
        return { kind: 'lead', peer };
      case 'move':
        return { kind: 'move', from: peer, to: this.random.pick(hosts).name };
      case 'degree':
        return { kind: 'degree', prefix: this.random.pick(prefixes), replicas: this.random.pick(degrees) };
    }
  }
}
