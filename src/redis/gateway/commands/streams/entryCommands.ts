import { type Bytes, encode } from '../../../../foundation/base/index.ts';
import {
  entryFields,
  lowestId,
  parseId,
  type StreamEdit,
  type StreamId,
  type StreamTrim,
} from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { streamCounterMax, trimmedEntriesUsual } from '../../limits.ts';
import { type Failure, fail, notAnInteger, type Plan, type RenderReply, syntaxError, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { renderAnswer } from '../render.ts';
import { boundAt, counterAt, idAt, idsFrom, invalidId, planEdit, planQuery } from './streamArguments.ts';

const entry = entriesOf('stream');

/** Commands that add, list and remove the entries of a stream. */
export const entryCommands: readonly CommandEntry[] = [
  entry('xadd', -5, 'write denyoom fast', '5.0.0', 'Appends an entry to a stream.', planAdd),
  entry('xlen', 2, 'readonly fast', '5.0.0', 'Returns the number of entries of a stream.', (request) =>
    planQuery(request.key(1), { kind: 'length' }),
  ),
  entry('xrange', -4, 'readonly', '5.0.0', 'Returns the entries between two ids.', (request) =>
    planRange(request, false),
  ),
  entry('xrevrange', -4, 'readonly', '5.0.0', 'Returns the entries between two ids, the newest first.', (request) =>
    planRange(request, true),
  ),
  entry('xdel', -3, 'write fast', '5.0.0', 'Removes entries from a stream.', (request) => {
    const ids = idsFrom(request, 2);
    return ids === undefined ? invalidId : planEdit(request.key(1), { kind: 'remove', ids });
  }),
  entry('xtrim', -4, 'write', '5.0.0', 'Removes the oldest entries of a stream.', planTrim),
  entry('xsetid', -3, 'write denyoom fast', '5.0.0', 'Sets the last id of a stream.', planSetId),
];

/** The options of XADD and XTRIM. `end` is the index of the first argument after them. */
interface Options {
  end: number;
  creates: boolean;
  threshold?: Pick<StreamTrim, 'lengthMax' | 'idMin'>;
  isApproximate?: boolean;
  limit?: number;
}

/** XADD key [NOMKSTREAM] [MAXLEN | MINID [= | ~] threshold [LIMIT count]] id field value ... */
function planAdd(request: Request): Plan {
  const options = optionsOf(request, true);
  if ('error' in options) return options;

  const { end, creates } = options;
  if (end >= request.count) return wrongArity('xadd');

  const newId = newIdOf(request.text(end));
  if (newId === undefined) return invalidId;

  const trim = trimOf(options);
  if (trim !== undefined && 'error' in trim) return trim;

  const count = request.count - end - 1;
  if (count < 2 || count % 2 === 1) return wrongArity('xadd');
  if (newId.idFrom === 'given' && newId.id === lowestId)
    return fail('ERR The ID specified in XADD must be greater than 0-0');

  const words: Bytes[] = [];
  for (let i = end + 1; i < request.count; i++) words.push(request.view(i));

  const { id, idFrom } = newId;
  return planEdit(request.key(1), { kind: 'add', id, idFrom, fields: encode(entryFields, words), creates, trim });
}

function newIdOf(text: string): Pick<StreamEdit & { readonly kind: 'add' }, 'id' | 'idFrom'> | undefined {
  if (text === '*') return { id: lowestId, idFrom: 'time' };
  const hasSequence = !text.endsWith('-*');
  const id = parseId(hasSequence ? text : `${text.slice(0, -1)}0`);
  return id === undefined ? undefined : { id, idFrom: hasSequence ? 'given' : 'sequence' };
}

function planTrim(request: Request): Plan {
  const options = optionsOf(request, false);
  if ('error' in options) return options;
  if (options.end < request.count) return syntaxError;
  const trim = trimOf(options) ?? fail('ERR syntax error, XTRIM must be called with a trimming strategy');
  return 'error' in trim ? trim : planEdit(request.key(1), { kind: 'trim', trim });
}

function optionsOf(request: Request, isAdd: boolean): Options | Failure {
  const options: Options = { end: 2, creates: true };
  for (; options.end < request.count; options.end++) {
    const word = request.word(options.end);
    const hasValue = options.end + 1 < request.count;
    if (isAdd && word === 'nomkstream') options.creates = false;
    else if (hasValue && word === 'limit') {
      const limit = counterAt(request, ++options.end);
      if (limit === undefined || limit < 0)
        return limit === undefined ? notAnInteger : fail('ERR The LIMIT argument must be >= 0.');
      options.limit = limit;
    } else if (hasValue && (word === 'maxlen' || word === 'minid')) {
      const failure = readThreshold(request, options, word);
      if (failure !== undefined) return failure;
    } else break;
  }
  return options;
}

function readThreshold(request: Request, options: Options, word: 'maxlen' | 'minid'): Failure | undefined {
  if (options.threshold !== undefined)
    return fail('ERR syntax error, MAXLEN and MINID options at the same time are not compatible');

  const sign = options.end + 2 < request.count ? request.word(options.end + 1) : '';
  options.isApproximate = sign === '~';
  options.end += sign === '~' || sign === '=' ? 2 : 1;
  if (word === 'minid') {
    options.threshold = { lengthMax: undefined, idMin: idAt(request, options.end) };
    return options.threshold.idMin === undefined ? invalidId : undefined;
  }

  const lengthMax = counterAt(request, options.end);
  if (lengthMax === undefined) return notAnInteger;

  options.threshold = { lengthMax, idMin: undefined };
  return lengthMax < 0 ? fail('ERR The MAXLEN argument must be >= 0.') : undefined;
}

function trimOf({ threshold, isApproximate, limit }: Options): StreamTrim | Failure | undefined {
  if (threshold === undefined)
    return limit ? fail('ERR syntax error, LIMIT cannot be used without specifying a trimming strategy') : undefined;

  const { lengthMax, idMin } = threshold;
  if (isApproximate)
    return { lengthMax, idMin, blockLimit: limit === 0 ? streamCounterMax : (limit ?? trimmedEntriesUsual) };
  if (limit !== undefined) return fail('ERR syntax error, LIMIT cannot be used without the special ~ option');
  return { lengthMax, idMin, blockLimit: undefined };
}

/** XRANGE key start end [COUNT count]. XREVRANGE names the end first. */
function planRange(request: Request, isDown: boolean): Plan {
  const first = boundAt(request, isDown ? 3 : 2, 'start');
  if (typeof first !== 'string') return first;

  const last = boundAt(request, isDown ? 2 : 3, 'end');
  if (typeof last !== 'string') return last;

  let countMax = streamCounterMax;
  for (let i = 4; i < request.count; i += 2) {
    if (request.word(i) !== 'count' || i + 1 === request.count) return syntaxError;
    const count = counterAt(request, i + 1);
    if (count === undefined) return notAnInteger;
    countMax = Math.max(0, count);
  }

  const render: RenderReply = (reply, answer) => {
    if (answer.kind === 'missing') reply.array(0);
    else if (answer.kind === 'entries' && countMax === 0) reply.nilArray();
    else renderAnswer(reply, answer);
  };

  return planQuery(request.key(1), { kind: 'range', first, last, countMax, isDown }, render);
}

/** XSETID key id [ENTRIESADDED count] [MAXDELETEDID id] */
function planSetId(request: Request): Plan {
  const lastId = idAt(request, 2);
  if (lastId === undefined) return invalidId;

  let entriesAdded: number | undefined;
  let maxDeletedId: StreamId | undefined;
  for (let i = 3; i < request.count; i += 2) {
    const word = i + 1 < request.count ? request.word(i) : '';
    if (word === 'entriesadded') {
      entriesAdded = counterAt(request, i + 1);
      if (entriesAdded === undefined) return notAnInteger;
      if (entriesAdded < 0) return fail('ERR entries_added must be positive');
    } else if (word === 'maxdeletedid') {
      const id = idAt(request, i + 1);
      if (id === undefined) return invalidId;
      if (lastId < id) return fail('ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id');
      maxDeletedId = id === lowestId ? undefined : id;
    } else return syntaxError;
  }

  return planEdit(request.key(1), { kind: 'setLastId', lastId, entriesAdded, maxDeletedId });
}
