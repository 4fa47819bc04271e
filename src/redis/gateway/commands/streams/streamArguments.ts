import {
  highestId,
  idAfter,
  idBefore,
  idPartMax,
  lowestId,
  parseId,
  type StreamEdit,
  type StreamId,
  type StreamQuery,
} from '../../../../store/command/index.ts';
import { streamCounterMax } from '../../limits.ts';
import { ask, type Failure, fail, type Plan, type RenderReply } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer } from '../render.ts';

export const invalidId = fail('ERR Invalid stream ID specified as stream command argument');

/** An id argument: `ms-sequence` or `ms`. */
export function idAt(request: Request, index: number): StreamId | undefined {
  return parseId(request.text(index));
}

/** All arguments from an index on as ids. Undefined if one is invalid. */
export function idsFrom(request: Request, first: number): StreamId[] | undefined {
  const ids = leadingIds(request, first);
  return first + ids.length === request.count ? ids : undefined;
}

/** The arguments from an index on, up to the first that is no id. */
export function leadingIds(request: Request, first: number): StreamId[] {
  const ids: StreamId[] = [];
  for (let i = first; i < request.count; i++) {
    const id = idAt(request, i);
    if (id === undefined) break;
    ids.push(id);
  }
  return ids;
}

/** An end of a range: an id, `-`, `+`, or `(` and an id that is excluded. Returns the outermost id that is included. */
export function boundAt(request: Request, index: number, side: 'start' | 'end'): StreamId | Failure {
  const text = request.text(index);
  if (text === '-' || text === '+') return text === '-' ? lowestId : highestId;
  const isExcluded = text.startsWith('(');
  const id = parseId(isExcluded ? text.slice(1) : text, side === 'start' ? 0n : idPartMax);
  if (id === undefined || !isExcluded) return id ?? invalidId;
  return (side === 'start' ? idAfter(id) : idBefore(id)) ?? fail(`ERR invalid ${side} ID for the interval`);
}

/** An integer argument, limited so that the store can count on from it. */
export function counterAt(request: Request, index: number): number | undefined {
  const value = numberAt(request, index);
  return value === undefined ? undefined : Math.min(value, streamCounterMax);
}

export function planQuery(key: string, at: StreamQuery, render: RenderReply = renderAnswer): Plan {
  return ask({ kind: 'streamRead', key, at }, render);
}

export function planEdit(key: string, does: StreamEdit, render: RenderReply = renderAnswer): Plan {
  return ask({ kind: 'streamEdit', key, does }, render);
}

/** The error for wrong options of a subcommand of XGROUP or XINFO. */
export function subcommandError(request: Request): Failure {
  const name = request.word(0).toUpperCase();
  return fail(`ERR unknown subcommand or wrong number of arguments for '${request.key(1)}'. Try ${name} HELP.`);
}

/** Renders the errors about a missing stream or group with these texts, and all other answers with `render`. */
export function withErrors(noStream: string, noGroup: string, render: RenderReply = renderAnswer): RenderReply {
  return (reply, answer) => {
    const problem = answer.kind === 'error' ? answer.problem : undefined;
    if (problem === 'noStream' || problem === 'noGroup') reply.error(problem === 'noStream' ? noStream : noGroup);
    else render(reply, answer);
  };
}

/** `withErrors` for commands whose first arguments are a key and a group. */
export function withGroupError(request: Request, render?: RenderReply): RenderReply {
  const text = `NOGROUP No such key '${request.key(1)}' or consumer group '${request.key(2)}'`;
  return withErrors(text, text, render);
}

/** The error of a subcommand whose first arguments are a key and a group that it does not have. */
export function noGroupText(request: Request): string {
  return `NOGROUP No such consumer group '${request.key(3)}' for key name '${request.key(2)}'`;
}
