import { bytesEqual, encode } from '../../../foundation/base/index.ts';
import { type Answer, answer, type SimpleAnswer, type Work } from '../../command/index.ts';
import { hasMoved } from '../pending.ts';
import type { Reply } from '../storePort.ts';
import type { TransactionsHost } from './fanOut.ts';
import { type CellPlan, join, type Part, type PlacedAnswer } from './splitByCell.ts';

type Executed = Answer & { readonly kind: 'executed' };
/** The answers to the commands; or why there are none: a check failed, the data changed, or the read was refused. */
export type ReadVerdict = readonly SimpleAnswer[] | 'conflict' | 'changed' | { readonly reason: string };

/**
 * Reads several cells as of one moment, without logging anything. It reads each cell, and when all have answered, reads
 * each again. Data that is the same in both rounds was so at every moment between them (TX-14).
 */
export class ConsistentRead {
  readonly #host: TransactionsHost;
  readonly #work: Work;
  readonly #parts: readonly Part[];
  readonly #deadlineMs: number;
  readonly #then: (verdict: ReadVerdict) => void;

  constructor(
    host: TransactionsHost,
    { work, parts }: CellPlan & { readonly work: Work },
    deadlineMs: number,
    then: (verdict: ReadVerdict) => void,
  ) {
    this.#host = host;
    this.#work = work;
    this.#parts = parts;
    this.#deadlineMs = deadlineMs;
    this.#then = then;
  }

  begin(): void {
    const parts = this.#parts;
    this.#readAll(parts, (first) => {
      this.#readAll(parts, (second) => {
        const isStill = second.every((one, i) => isUnchanged(parts[i]!, first[i]!, one));
        this.#then(isStill ? this.#joined(parts, first) : 'changed');
      });
    });
  }

  /** Reads every part once; calls `then` only if all could be read. */
  #readAll(parts: readonly Part[], then: (answers: readonly Executed[]) => void): void {
    const answers: Executed[] = [];
    const failures: Reply[] = [];
    let open = parts.length;
    if (open === 0) return then(answers);

    parts.forEach(({ checks, ranges, commands }, i) => {
      const command = { kind: 'transaction', checks, ranges, commands: commands.map((one) => one.command) } as const;
      this.#host.ask(command, this.#deadlineMs, (reply) => {
        if (reply.kind === 'done' && reply.answer.kind === 'executed') answers[i] = reply.answer;
        else failures.push(reply);
        open--;
        if (open > 0) return;
        if (failures.length > 0) this.#then(verdictOf(failures));
        else then(answers);
      });
    });
  }

  #joined(parts: readonly Part[], answers: readonly Executed[]): SimpleAnswer[] {
    const placed: PlacedAnswer[][] = this.#work.commands.map(() => []);
    parts.forEach(({ commands }, i) => {
      commands.forEach((one, at) => void placed[one.place]!.push({ ...one, answer: answers[i]!.answers[at]! }));
    });
    return this.#work.commands.map((command, place) => join(command, placed[place]!));
  }
}

function verdictOf(failures: readonly Reply[]): ReadVerdict {
  const refused = failures.find(({ kind }) => kind === 'refused');
  if (refused?.kind === 'refused') return { reason: refused.reason };
  const hasConflict = failures.some((reply) => reply.kind === 'done' && reply.answer.kind === 'conflict');
  return hasConflict && !failures.some(hasMoved) ? 'conflict' : 'changed';
}

/**
 * If nothing was written in the cell, only an expiry can have changed an answer. If something was written, values prove
 * by their versions that they are unchanged, but missing keys prove nothing.
 */
function isUnchanged({ checks, ranges }: Part, first: Executed, second: Executed): boolean {
  const before = encode(answer, { ...first, version: 0 });
  if (!bytesEqual(before, encode(answer, { ...second, version: 0 }))) return false;
  if (first.version === second.version) return true;
  return ranges.length === 0 && checks.every(({ version }) => version > 0) && first.answers.every(isVersioned);
}

function isVersioned(one: SimpleAnswer): boolean {
  return one.kind === 'many' ? one.answers.every(isVersioned) : one.kind === 'value' && one.version > 0;
}
