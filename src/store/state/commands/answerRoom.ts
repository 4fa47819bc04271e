import type { Command, PlainAnswer } from '../../command/index.ts';
import { answerBytesMax, answerOverheadBytes, largeAnswerBytesMax } from '../limits.ts';

/** Their callers cannot ask for less without losing atomicity. */
const kindsWithLargeAnswers = new Set<Command['kind']>([
  'getMany',
  'collectionRead',
  'collectionEdit',
  'popFirst',
  'combine',
  'combineScores',
  'streamRead',
  'transaction',
]);

/** The two lengths of an encoded element. */
const elementHeadBytes = 2;

/** The room that is left in the answer to the current operation. */
export class AnswerRoom {
  bytesLeft = answerBytesMax;
  /** The commands of the operation that were refused for lack of room. */
  overflows = 0;
  isLarge = false;

  /** In a large answer this also limits the memory of many short elements. */
  get elementOverheadBytes(): number {
    return this.isLarge ? answerOverheadBytes : elementHeadBytes;
  }

  reset(): void {
    this.bytesLeft = answerBytesMax;
    this.overflows = 0;
    this.isLarge = false;
  }

  widenFor({ kind }: Command): void {
    this.isLarge = kindsWithLargeAnswers.has(kind);
    if (this.isLarge) this.bytesLeft = largeAnswerBytesMax;
  }

  /** False if these bytes do not fit. Then nothing else does either. */
  take(bytes: number): boolean {
    this.bytesLeft -= bytes;
    return this.bytesLeft >= 0;
  }

  /** The error of a command whose answer does not fit. */
  overflow(advice?: string): PlainAnswer {
    this.overflows++;
    const text = `the answer is larger than ${this.isLarge ? largeAnswerBytesMax : answerBytesMax} bytes`;
    return { kind: 'error', problem: 'tooLarge', text: advice === undefined ? text : `${text}: ${advice}` };
  }
}
