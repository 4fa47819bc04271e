import { type Bytes, emptyBytes, type Key } from '../../../../foundation/base/index.ts';
import { lcsPairsMax } from '../../limits.ts';
import { type Failure, fail, notAnInteger, type Plan, type ProcedureStore, syntaxError } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { procedure, Refusal } from '../procedures/procedure.ts';

interface Options {
  readonly flags: Set<string>;
  lengthMin: number;
}

/** Equal bytes in a row, and where they begin in both strings. */
interface Match {
  inFirst: number;
  inSecond: number;
  length: number;
}

/** LCS key key [LEN] [IDX] [MINMATCHLEN n] [WITHMATCHLEN] */
export function planLcs(request: Request): Plan {
  const keys = [request.key(1), request.key(2)] as const;
  const options = parseOptions(request);
  if ('error' in options) return options;
  return procedure('read', keys, (store, reply) => {
    const first = textAt(store, keys[0]);
    const second = textAt(store, keys[1]);
    const matches = matchesOf(store, first, second);
    const length = matches.reduce((sum, match) => sum + match.length, 0);
    if (options.flags.has('len')) return reply.integer(length);
    if (options.flags.has('idx')) return sayMatches(reply, matches, length, options);

    const parts = matches.reverse().map((match) => [...first.subarray(match.inFirst, match.inFirst + match.length)]);
    reply.bulk(Uint8Array.from(parts.flat()));
  });
}

function parseOptions(request: Request): Options | Failure {
  const options: Options = { flags: new Set(), lengthMin: 0 };
  for (let at = 3; at < request.count; at++) {
    const word = request.word(at);
    if (word === 'len' || word === 'idx' || word === 'withmatchlen') options.flags.add(word);
    else if (word === 'minmatchlen' && at + 1 < request.count) {
      const lengthMin = numberAt(request, ++at);
      if (lengthMin === undefined) return notAnInteger;
      options.lengthMin = lengthMin;
    } else return syntaxError;
  }
  const hasBoth = options.flags.has('len') && options.flags.has('idx');
  return hasBoth ? fail('ERR If you want both the length and indexes, please just use IDX.') : options;
}

function textAt(store: ProcedureStore, key: Key): Bytes {
  const answer = store.execute({ kind: 'get', key });
  if (answer.kind === 'error') throw new Refusal('ERR The specified keys must contain string values');
  return answer.kind === 'value' ? answer.value : emptyBytes;
}

/** The parts of a longest common subsequence, from the end. Among several it chooses the one that Redis does. */
function matchesOf(store: ProcedureStore, first: Bytes, second: Bytes): Match[] {
  const lengths = lengthTable(store, first, second);
  const width = second.length + 1;
  const matches: Match[] = [];
  for (let i = first.length, j = second.length; i > 0 && j > 0;) {
    if (first[i - 1] === second[j - 1]) {
      const open = matches.at(-1);
      const continues = open?.inFirst === i && open.inSecond === j;
      if (continues) matches.pop();
      matches.push({ inFirst: --i, inSecond: --j, length: continues ? open.length + 1 : 1 });
    } else if (lengths[(i - 1) * width + j]! > lengths[i * width + j - 1]!) i--;
    else j--;
  }

  return matches;
}

/** The length of the result for each pair of prefixes. The limit keeps the shorter string within 16 bits. */
function lengthTable(store: ProcedureStore, first: Bytes, second: Bytes): Uint16Array {
  const width = second.length + 1;
  if ((first.length + 1) * width > lcsPairsMax)
    throw new Refusal('ERR Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len');

  const lengths = new Uint16Array((first.length + 1) * width);
  for (let i = 0; i < first.length; i++) {
    // A pair of bytes takes about an eighth of the time of an element.
    store.charge(width / 8);
    for (let j = 0, diagonal = i * width; j < second.length; j++, diagonal++) {
      lengths[diagonal + width + 1] =
        first[i] === second[j] ? lengths[diagonal]! + 1 : Math.max(lengths[diagonal + 1]!, lengths[diagonal + width]!);
    }
  }

  return lengths;
}

function sayMatches(reply: ReplyWriter, matches: readonly Match[], total: number, { flags, lengthMin }: Options): void {
  const shown = matches.filter(({ length }) => length >= lengthMin);
  const hasLengths = flags.has('withmatchlen');
  reply.map(2);
  reply.bulkKey('matches');
  reply.array(shown.length);

  for (const { inFirst, inSecond, length } of shown) {
    reply.array(hasLengths ? 3 : 2);
    for (const start of [inFirst, inSecond]) {
      reply.array(2);
      reply.integer(start);
      reply.integer(start + length - 1);
    }
    if (hasLengths) reply.integer(length);
  }

  reply.bulkKey('len');
  reply.integer(total);
}
