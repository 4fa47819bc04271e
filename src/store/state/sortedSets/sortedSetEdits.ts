import type { Edit, SimpleAnswer, Span } from '../../command/index.ts';
import type { Collection } from '../collections/collection.ts';
import { elementsAnswer } from '../collections/elementsAnswer.ts';
import { conversionWorkPerWrite } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { elementsOfMembers } from './member.ts';
import { SortedSet } from './sortedSet.ts';

type Only<K extends Edit['kind']> = Edit & { readonly kind: K };
type Scoring = Only<'score'>;

const everyPlace: Span = { kind: 'places', first: 0, last: -1 };
const notANumber: SimpleAnswer = { kind: 'error', problem: 'notANumber', text: 'the score would be no number' };

/** Changes a sorted set. Undefined for a change that sorted sets do not support. */
export function editSortedSet(data: StateData, rows: Collection, does: Edit): SimpleAnswer | undefined {
  const sorted = new SortedSet(rows);
  const answer = change(data, sorted, does);
  if (rows.isChanged && !rows.writesLegacyRows && !sorted.isConverted) sorted.convert(conversionWorkPerWrite);
  sorted.close();
  return answer;
}

function change(data: StateData, sorted: SortedSet, does: Edit): SimpleAnswer | undefined {
  switch (does.kind) {
    case 'score':
      return scoreAll(sorted, does);
    case 'remove':
      return { kind: 'integer', value: does.names.filter((name) => sorted.remove(name)).length };
    case 'removeIn':
      return { kind: 'integer', value: sorted.removeIn(does.span) };
    case 'pop':
      return pop(data, sorted, does);
    default:
      return undefined;
  }
}

function scoreAll(sorted: SortedSet, does: Scoring): SimpleAnswer {
  if (does.members.some(({ score }) => Number.isNaN(score))) return notANumber;
  let counted = 0;
  for (const { name, score: given } of does.members) {
    const old = sorted.scoreOf(name);
    const score = does.increments ? (old ?? 0) + given : given;
    if (Number.isNaN(score)) return notANumber;

    const isLeft = isLeftAlone(old, score, does);
    // Setting the same score again changes nothing, not even the version of the set.
    if (!isLeft && old !== score) {
      sorted.put(name, score);
      if (old === undefined || does.countsChanged) counted++;
    }

    if (does.increments) return isLeft ? { kind: 'missing' } : { kind: 'score', score: score === 0 ? 0 : score };
  }
  return { kind: 'integer', value: counted };
}

function isLeftAlone(old: number | undefined, score: number, { when, than }: Scoring): boolean {
  if (old === undefined) return when === 'present';
  if (when === 'absent') return true;
  return (than === 'greater' && score <= old) || (than === 'less' && score >= old);
}

function pop(data: StateData, sorted: SortedSet, { count, atEnd }: Only<'pop'>): SimpleAnswer {
  const taken = sorted.selected({ span: everyPlace, isDown: atEnd, skip: 0, countMax: count });
  const answer = elementsAnswer(data, elementsOfMembers(taken));
  if (answer.kind !== 'elements' || count === 0) return answer;

  if (sorted.isConverted) sorted.removeIn({ kind: 'places', first: atEnd ? -count : 0, last: atEnd ? -1 : count - 1 });
  else for (const { name } of answer.elements) sorted.remove(name);
  return answer;
}
