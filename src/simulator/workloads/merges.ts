import { mergePatienceMs, mergesMost } from '../limits.ts';
import { seededRandom } from '../seededDraw.ts';
import type { MergeStep, Step } from '../step.ts';
import { type Administered, Operator } from './operator.ts';

export class Merges extends Operator<MergeStep> {
  protected readonly most = mergesMost;

  constructor(subject: Administered, record: (step: Step) => void, seed: number) {
    super(subject, record, seededRandom(seed, 0x7feb352d));
  }

  /** Requests that no cell begins at a key. */
  perform({ at }: MergeStep): void {
    this.send(`no border at ${at}`, { kind: 'merge', at }, mergePatienceMs);
  }

  protected plan(withinMs: number): void {
    this.later(this.random.fraction() * withinMs, () => {
      const borders = this.subject.leaders().flatMap(({ from }) => (from === '' ? [] : [from]));
      if (borders.length === 0) return;
      const at = this.random.pick(borders.sort());
      this.recordAndPerform({ kind: 'merge', atMs: this.subject.nowMs, at });
    });
  }
}
