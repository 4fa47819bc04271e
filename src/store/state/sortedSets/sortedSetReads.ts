import { unreachable } from '../../../foundation/base/index.ts';
import type { CollectionQuery, SimpleAnswer } from '../../command/index.ts';
import type { Collection } from '../collections/collection.ts';
import { elementsAnswer } from '../collections/elementsAnswer.ts';
import type { StateData } from '../stateData.ts';
import { elementsOfMembers } from './member.ts';
import { SortedSet } from './sortedSet.ts';

type SortedSetQuery = CollectionQuery & { readonly kind: 'selected' | 'countIn' | 'rank' };

export function answerSortedQuery(data: StateData, rows: Collection, query: SortedSetQuery): SimpleAnswer {
  const sorted = new SortedSet(rows);
  switch (query.kind) {
    case 'selected':
      return elementsAnswer(data, elementsOfMembers(sorted.selected(query.selection)));
    case 'countIn':
      return { kind: 'integer', value: sorted.countIn(query.span) };
    case 'rank': {
      const score = sorted.scoreOf(query.name);
      if (score === undefined) return { kind: 'missing' };
      return { kind: 'rank', rank: sorted.rankOf(query.name, score, query.isDown), score };
    }
    default:
      return unreachable(query);
  }
}
