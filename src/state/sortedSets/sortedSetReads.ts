import { unreachable } from '../../base/index.ts';
import type { CollectionQuery, SimpleAnswer } from '../../command/index.ts';
import type { StateData } from '../stateData.ts';
import type { Collection } from './collection.ts';
import { elementsAnswer } from './elementsAnswer.ts';
import { elementOfMember, type Member, SortedSet } from './sortedSet.ts';

type SortedSetQuery = CollectionQuery & { readonly kind: 'selected' | 'countIn' | 'rank' };

export function answerSortedQuery(data: StateData, rows: Collection, query: SortedSetQuery): SimpleAnswer {
  const sorted = new SortedSet(rows);
  switch (query.kind) {
    case 'selected':
      return elementsAnswer(data, elementsOf(sorted.selected(query.selection)));
    case 'countIn': {
      let value = 0;
      for (const _ of sorted.selected({ span: query.span, isDown: false, skip: 0, countMax: undefined })) value++;
      return { kind: 'integer', value };
    }
    case 'rank': {
      const score = sorted.scoreOf(query.name);
      if (score === undefined) return { kind: 'missing' };
      return { kind: 'rank', rank: sorted.rankOf(query.name, score, query.isDown), score };
    }
    default:
      return unreachable(query);
  }
}

function* elementsOf(members: Iterable<Member>) {
  for (const member of members) yield elementOfMember(member);
}
