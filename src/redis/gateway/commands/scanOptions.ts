import { type Failure, fail, longPattern, notAnInteger, syntaxError } from '../plan.ts';
import { Glob } from '../protocol/glob.ts';
import type { Request } from '../protocol/request.ts';
import { numberAt } from './numbers.ts';

const countDefault = 10;

interface ScanOptions {
  readonly cursor: number;
  readonly glob: Glob | undefined;
  readonly count: number;
  /** The type of the keys to return, as Redis names it. */
  readonly type: string | undefined;
}

/** Parses `cursor [MATCH pattern] [COUNT count]` from the word `first` on. SCAN also takes `[TYPE type]`. */
export function parseScanOptions(request: Request, first: number, takesType: boolean): ScanOptions | Failure {
  const cursor = numberAt(request, first);
  if (cursor === undefined || cursor < 0) return fail('ERR invalid cursor');

  let glob: Glob | undefined;
  let count = countDefault;
  let type: string | undefined;
  for (let i = first + 1; i < request.count; i += 2) {
    if (i + 1 >= request.count) return syntaxError;
    const option = request.word(i);
    if (option === 'match') {
      glob = Glob.of(request.key(i + 1));
      if (glob === undefined) return longPattern;
    } else if (option === 'count') {
      const given = numberAt(request, i + 1);
      if (given === undefined) return notAnInteger;
      if (given < 1) return syntaxError;
      count = given;
    } else if (option === 'type' && takesType) type = request.word(i + 1);
    else return syntaxError;
  }

  return { cursor, glob, count, type };
}
