import type { Problem, SimpleAnswer, StreamEntry } from '../../command/index.ts';
import { streamItemBytes } from '../limits.ts';
import type { StateData } from '../stateData.ts';

export const noStream = refusal('noStream', 'no such key');
export const noGroup = refusal('noGroup', 'no such consumer group');

export function refusal(problem: Problem, text: string): SimpleAnswer {
  return { kind: 'error', problem, text };
}

export function integer(value: number): SimpleAnswer {
  return { kind: 'integer', value };
}

/** Reserves room in the answer for an item with that many bytes of names or fields. Returns false if there is none. */
export function tryReserve(data: StateData, bytes: number): boolean {
  if (bytes + streamItemBytes > data.answerRoom.bytesLeft) return false;
  data.answerRoom.bytesLeft -= bytes + streamItemBytes;
  return true;
}

/** The first items that fit into the answer. `isCut`: there were more. */
export function fitting<T>(
  data: StateData,
  items: Iterable<T>,
  bytesOf: (item: T) => number,
): { items: T[]; isCut: boolean } {
  const taken: T[] = [];
  for (const item of items) {
    if (!tryReserve(data, bytesOf(item))) return { items: taken, isCut: true };
    taken.push(item);
  }
  return { items: taken, isCut: false };
}

export function bytesOfEntry({ fields }: StreamEntry): number {
  return fields?.length ?? 0;
}
