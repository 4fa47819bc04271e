import type { Element, SimpleAnswer } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';

export function tooMuch(data: StateData): SimpleAnswer {
  return data.answerRoom.overflow('ask for it page by page');
}

/** An answer with these elements, or an error if it would be too large. */
export function elementsAnswer(data: StateData, found: Iterable<Element>, next?: number): SimpleAnswer {
  const listed: Element[] = [];
  for (const one of found) {
    if (!data.answerRoom.take(one.name.length + one.value.length + data.answerRoom.elementOverheadBytes))
      return tooMuch(data);
    listed.push(one);
  }
  return { kind: 'elements', elements: listed, next };
}
