import type { Key } from '../../../../foundation/base/index.ts';
import type { Request } from '../../protocol/request.ts';
import { parseSortOptions } from '../generic/sortOptions.ts';
import { parseSearch } from '../geo/searchOptions.ts';

/** The key after STORE in SORT or GEORADIUS, for COMMAND GETKEYS. Undefined if the request is invalid. */
export function destinationKeysOf(request: Request): Key[] | undefined {
  const options = request.word(0).startsWith('sort') ? parseSortOptions(request) : parseSearch(request);
  if ('error' in options) return undefined;
  return options.to === undefined ? [] : [options.to];
}
