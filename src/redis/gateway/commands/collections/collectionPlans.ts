import type { BasicCollectionKind, CollectionQuery, Edit } from '../../../../store/command/index.ts';
import type { CommandEntry } from '../../commandEntry.ts';
import { randomCountMax, randomPairsMax } from '../../limits.ts';
import { ask, type Failure, fail, notAnInteger, type Plan, type RenderReply, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer, rendererOf } from '../render.ts';
import { renderName, renderNames } from './collectionRender.ts';

/** Plans reads and edits of the collection that the first argument of a request names. */
export function plansOf(of: BasicCollectionKind) {
  return {
    read: (request: Request, at: CollectionQuery, renderReply: RenderReply = renderAnswer): Plan =>
      ask({ kind: 'collectionRead', key: request.key(1), of, at }, renderReply),
    edit: (request: Request, does: Edit, renderReply: RenderReply = renderAnswer): Plan =>
      ask({ kind: 'collectionEdit', key: request.key(1), of, does }, renderReply),
  };
}

/** The count of SPOP, LPOP and ZPOPMIN. */
export function popCountOf(request: Request): number | Failure {
  const count = numberAt(request, 2);
  if (count === undefined || count < 0) return fail('ERR value is out of range, must be positive');
  return Math.min(count, Number.MAX_SAFE_INTEGER);
}

/**
 * SRANDMEMBER, HRANDFIELD and ZRANDMEMBER: key [count [option]]. With a negative count, elements may repeat. `pairs`
 * names the option that adds their values, if the command has one.
 */
export function planRandom(
  of: BasicCollectionKind,
  pairs?: { readonly option: string; readonly render: RenderReply },
): CommandEntry['plan'] {
  const { read } = plansOf(of);
  return (request, client, { world }) => {
    if (pairs === undefined && request.count > 3) return syntaxError;

    const seed = (client.random ?? world.entropy).u32();
    if (request.count === 2) return read(request, { kind: 'random', count: 1, repeats: false, seed }, renderName);

    const given = numberAt(request, 2);
    if (given === undefined) return notAnInteger;

    const hasValues = pairs !== undefined && request.count === 4 && request.word(3) === pairs.option;
    if (request.count > 3 && !hasValues) return syntaxError;

    const count = Math.min(Math.abs(given), Number.MAX_SAFE_INTEGER);
    const isTooMany = (given < 0 && count > randomCountMax) || (hasValues && Math.abs(given) > randomPairsMax);
    if (isTooMany) return fail('ERR value is out of range');
    return read(request, { kind: 'random', count, repeats: given < 0, seed }, hasValues ? pairs.render : renderNames);
  };
}

/** Parses `[LIMIT n]` of SINTERCARD and ZINTERCARD at the word `at`, and renders their count. 0 means no limit. */
export function limitedCountAt(request: Request, at: number): RenderReply | Failure {
  const rest = request.count - at;
  if (rest !== 0 && (rest !== 2 || request.word(at) !== 'limit')) return syntaxError;
  const limit = rest === 0 ? 0 : numberAt(request, at + 1);
  if (limit === undefined || limit < 0) return fail("ERR LIMIT can't be negative");
  return rendererOf('elements', (reply, { elements: { length } }) => reply.integer(Math.min(limit || length, length)));
}
