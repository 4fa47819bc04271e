import type { Key } from '../../../../foundation/base/index.ts';
import { lowestId, type SimpleCommand, type StreamResult, type StreamSource } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf, noKeys } from '../../commandEntry.ts';
import { streamCounterMax } from '../../limits.ts';
import { type Failure, fail, notAnInteger, type Plan, type RenderReply, syntaxError } from '../../plan.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { waitMsOf } from '../pops.ts';
import { renderAnswer, wrongTypeText } from '../render.ts';
import { sayEntries } from './entryRender.ts';
import { counterAt, idAt, invalidId } from './streamArguments.ts';

/** No other command of the connection may overtake one that blocks. */
const entry = entriesOf('stream', noKeys, 'alone');

/** Commands that read from several streams, and may block until there is an entry. */
export const readCommands: readonly CommandEntry[] = [
  entry(
    'xread',
    -4,
    'readonly blocking movablekeys',
    '5.0.0',
    'Returns the entries of streams after given ids. May block until there is one.',
    (request) => planRead(request, false),
  ),
  entry(
    'xreadgroup',
    -7,
    'write blocking movablekeys',
    '5.0.0',
    'Delivers entries of streams to a consumer of a group. May block until there is one.',
    (request) => planRead(request, true),
  ),
];

/** `keysAt` is the index of the first key. */
interface Options {
  keysAt: number;
  countMax: number;
  needsAck: boolean;
  waitMs?: number;
  reader?: { readonly group: Key; readonly consumer: Key };
}

/** The keys of a request of these commands; undefined if its options are invalid. */
export function streamKeysOf(request: Request): Key[] | undefined {
  const options = optionsOf(request, request.word(0) === 'xreadgroup');
  return 'error' in options ? undefined : request.keys(options.keysAt).slice(0, (request.count - options.keysAt) / 2);
}

/** [GROUP group consumer] [COUNT count] [BLOCK ms] [NOACK] STREAMS key ... id ... */
function planRead(request: Request, isGroup: boolean): Plan {
  const options = optionsOf(request, isGroup);
  if ('error' in options) return options;

  const { keysAt, countMax, needsAck, waitMs, reader } = options;
  if (isGroup && reader === undefined) return fail('ERR Missing GROUP option for XREADGROUP');

  const count = (request.count - keysAt) / 2;
  const sources: StreamSource[] = [];
  for (let i = keysAt; i < keysAt + count; i++) {
    const start = startAt(request, i + count, isGroup);
    if ('error' in start) return start;
    sources.push({ key: request.key(i), ...start });
  }

  const command: SimpleCommand =
    reader === undefined
      ? { kind: 'readStreams', sources, countMax }
      : { kind: 'readGroup', sources, countMax, ...reader, needsAck, isRetry: false };
  const renderReply = rendererFor(sources, reader?.group);
  return { kind: 'ask', command, renderReply, ...(waitMs !== undefined && { waitMs }) };
}

function optionsOf(request: Request, isGroup: boolean): Options | Failure {
  const options: Options = { keysAt: 0, countMax: streamCounterMax, needsAck: true };
  for (let i = 1; i < request.count; i++) {
    const word = request.word(i);
    const left = request.count - i - 1;
    if (word === 'streams' && left > 0) return left % 2 === 0 ? { ...options, keysAt: i + 1 } : unbalanced(isGroup);
    if (word === 'block' && left > 0) {
      const waitMs = timeoutAt(request, ++i);
      if (typeof waitMs !== 'number') return waitMs;
      options.waitMs = waitMs;
    } else if (word === 'count' && left > 0) {
      const count = counterAt(request, ++i);
      if (count === undefined) return notAnInteger;
      options.countMax = count > 0 ? count : streamCounterMax;
    } else if (word === 'noack' || (word === 'group' && left > 1)) {
      if (!isGroup)
        return fail(`ERR The ${word.toUpperCase()} option is only supported by XREADGROUP. You called XREAD instead.`);
      if (word === 'noack') options.needsAck = false;
      else options.reader = { group: request.key(++i), consumer: request.key(++i) };
    } else break;
  }
  return syntaxError;
}

function unbalanced(isGroup: boolean): Failure {
  const [name, sign] = isGroup ? ['xreadgroup', '>'] : ['xread', '$'];
  return fail(`ERR Unbalanced '${name}' list of streams: for each stream key an ID or '${sign}' must be specified.`);
}

function timeoutAt(request: Request, index: number): number | Failure {
  const ms = numberAt(request, index);
  return ms === undefined ? fail('ERR timeout is not an integer or out of range') : waitMsOf(ms);
}

function startAt(request: Request, index: number, isGroup: boolean): Omit<StreamSource, 'key'> | Failure {
  const word = request.word(index);
  if (word === (isGroup ? '>' : '$')) return { from: 'new', after: lowestId };
  if (word === '>')
    return fail(
      'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
    );

  if (word === '+' && !isGroup) return { from: 'last', after: lowestId };
  if (word === '$' || word === '+')
    return fail(
      `ERR The ${word} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by ` +
        `specifying a proper ID, or use the > ID to get new messages. The ${word} ID would just return an empty result set.`,
    );

  const after = idAt(request, index);
  return after === undefined ? invalidId : { from: 'id', after };
}

function rendererFor(sources: readonly StreamSource[], group: Key | undefined): RenderReply {
  return (reply, answer) => {
    if (answer.kind !== 'streams') return answer.kind === 'missing' ? reply.nilArray() : renderAnswer(reply, answer);

    const { results } = answer;
    const failed = results.findIndex(({ outcome }) => outcome === 'wrongType' || outcome === 'noGroup');
    // One cell may have delivered entries while another lacks the group. An error would lose them.
    const hasDelivered = group !== undefined && results.some(({ entries }) => entries.length > 0);
    if (failed < 0 || hasDelivered) return sayResults(reply, sources, results);
    if (results[failed]!.outcome === 'wrongType') return reply.error(wrongTypeText);

    reply.error(
      `NOGROUP No such key '${sources[failed]!.key}' or consumer group '${group}' in XREADGROUP with GROUP option`,
    );
  };
}

function sayResults(reply: ReplyWriter, sources: readonly StreamSource[], results: readonly StreamResult[]): void {
  const count = results.filter(({ outcome }) => outcome === 'read').length;
  if (count === 0) return reply.nilArray();
  if (reply.protocol === 3) reply.map(count);
  else reply.array(count);
  for (const [i, { outcome, entries }] of results.entries()) {
    if (outcome !== 'read') continue;
    if (reply.protocol === 2) reply.array(2);
    reply.bulkKey(sources[i]!.key);
    sayEntries(reply, entries);
  }
}
