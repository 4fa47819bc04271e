import type { Key } from '../../../../foundation/base/index.ts';
import { type Failure, notAnInteger, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';

export interface SortOptions {
  isDown: boolean;
  isAlpha: boolean;
  /** False after a BY without `*`. */
  isSorted: boolean;
  skip: number;
  count: number;
  by?: Key;
  readonly gets: Key[];
  /** The key that stores the result. */
  to?: Key;
}

/** SORT key [BY pattern] [LIMIT offset count] [GET pattern ...] [ASC | DESC] [ALPHA] [STORE key] */
export function parseSortOptions(request: Request): SortOptions | Failure {
  const options: SortOptions = { isDown: false, isAlpha: false, isSorted: true, skip: 0, count: Infinity, gets: [] };
  for (let at = 2; at < request.count; at++) {
    const word = request.word(at);
    const left = request.count - at - 1;
    if (word === 'asc' || word === 'desc') options.isDown = word === 'desc';
    else if (word === 'alpha') options.isAlpha = true;
    else if (word === 'get' && left >= 1) options.gets.push(request.key(++at));
    else if (word === 'store' && left >= 1 && request.word(0) === 'sort') options.to = request.key(++at);
    else if (word === 'by' && left >= 1) {
      options.by = request.key(++at);
      options.isSorted &&= options.by.includes('*');
    } else if (word === 'limit' && left >= 2) {
      const skip = numberAt(request, ++at);
      const count = numberAt(request, ++at);
      if (skip === undefined || count === undefined) return notAnInteger;
      options.skip = Math.max(0, skip);
      options.count = count < 0 ? Infinity : count;
    } else return syntaxError;
  }
  return options;
}
