import type { Command } from '../../../command/index.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import type { CommandEntry } from '../../commandEntry.ts';
import { randomCountMax, randomPairsMax } from '../../limits.ts';
import { ask, fail, notAnInteger, type Plan, type RenderReply, syntaxError, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { planDecimal, renderSum } from '../counters.ts';
import { integerAt, numberAt } from '../numbers.ts';
import { renderAnswer } from '../render.ts';
import { entriesOf } from './collectionEntry.ts';
import {
  renderFields,
  renderFirst,
  renderFirstFlag,
  renderName,
  renderNames,
  renderValues,
} from './collectionRender.ts';
import { planScanOf } from './collectionScan.ts';

type Look = (Command & { readonly kind: 'collectionRead' })['at'];
type Edit = (Command & { readonly kind: 'collectionEdit' })['does'];

const entry = entriesOf('hash');

/** Hashes: fields with values at one key. */
export const hashCommands: readonly CommandEntry[] = [
  entry('hset', -4, 'write denyoom fast', '2.0.0', 'Sets fields of a hash.', (request) =>
    planSet(request, renderAnswer),
  ),
  entry('hmset', -4, 'write denyoom fast', '2.0.0', 'Sets fields of a hash.', (request) => planSet(request, renderOk)),
  entry('hsetnx', 4, 'write denyoom fast', '2.0.0', 'Sets a field of a hash if it does not exist.', (request) => {
    const elements = [{ name: request.key(2), value: request.copy(3) }];
    return edit(request, { kind: 'add', elements, whenAbsent: true });
  }),
  entry('hget', 3, 'readonly fast', '2.0.0', 'Returns the value of a field of a hash.', (request) =>
    ask(look(request, { kind: 'values', names: request.keys(2) }), renderFirst),
  ),
  entry('hmget', -3, 'readonly fast', '2.0.0', 'Returns the values of fields of a hash.', (request) =>
    ask(look(request, { kind: 'values', names: request.keys(2) }), renderAnswer),
  ),
  entry('hdel', -3, 'write fast', '2.0.0', 'Removes fields of a hash.', (request) =>
    edit(request, { kind: 'remove', names: request.keys(2) }),
  ),
  entry('hexists', 3, 'readonly fast', '2.0.0', 'Checks whether a field exists in a hash.', (request) =>
    ask(look(request, { kind: 'holds', names: request.keys(2) }), renderFirstFlag),
  ),
  entry('hlen', 2, 'readonly fast', '2.0.0', 'Returns the number of fields of a hash.', (request) =>
    ask(look(request, { kind: 'size' }), renderAnswer),
  ),
  entry('hstrlen', 3, 'readonly fast', '3.2.0', 'Returns the length of the value of a field of a hash.', (request) =>
    ask(look(request, { kind: 'values', names: request.keys(2) }), renderLength),
  ),
  entry(
    'hincrby',
    4,
    'write denyoom fast',
    '2.0.0',
    'Increments the integer value of a field of a hash.',
    planIncrement,
  ),
  entry(
    'hincrbyfloat',
    4,
    'write denyoom fast',
    '2.6.0',
    'Increments the decimal value of a field of a hash.',
    (request) =>
      planDecimal(
        request,
        3,
        (by) => edit(request, { kind: 'incrementDecimal', name: request.key(2), by }, renderDecimal),
        'ERR value is NaN or Infinity',
      ),
  ),
  entry('hgetall', 2, 'readonly', '2.0.0', 'Returns all fields and values of a hash.', (request) =>
    ask(look(request, { kind: 'elements' }), renderFields),
  ),
  entry('hkeys', 2, 'readonly', '2.0.0', 'Returns all field names of a hash.', (request) =>
    ask(look(request, { kind: 'elements' }), renderNames),
  ),
  entry('hvals', 2, 'readonly', '2.0.0', 'Returns all values of a hash.', (request) =>
    ask(look(request, { kind: 'elements' }), renderValues),
  ),
  entry('hrandfield', -2, 'readonly', '6.2.0', 'Returns random fields of a hash.', planRandom),
  entry('hscan', -3, 'readonly', '2.8.0', 'Iterates over the fields of a hash.', (request) =>
    planScanOf(request, 'hash'),
  ),
];

const renderDecimal: RenderReply = (reply, answer) => {
  if (answer.kind === 'error' && answer.problem === 'notADecimal') reply.error('ERR hash value is not a float');
  else renderSum(reply, answer);
};

const renderOk: RenderReply = (reply, answer) => {
  if (answer.kind === 'integer') reply.ok();
  else renderAnswer(reply, answer);
};

const renderLength: RenderReply = (reply, answer) => {
  const [first] = answer.kind === 'many' ? answer.answers : [];
  if (first === undefined) renderAnswer(reply, answer);
  else reply.integer(first.kind === 'value' ? first.value.length : 0);
};

function look(request: Request, at: Look): Command {
  return { kind: 'collectionRead', key: request.key(1), of: 'hash', at };
}

function edit(request: Request, does: Edit, renderReply: RenderReply = renderAnswer): Plan {
  return ask({ kind: 'collectionEdit', key: request.key(1), of: 'hash', does }, renderReply);
}

function planSet(request: Request, renderReply: RenderReply): Plan {
  if (request.count % 2 !== 0) return wrongArity(request.word(0));
  const elements = [];
  for (let i = 2; i < request.count; i += 2) elements.push({ name: request.key(i), value: request.copy(i + 1) });
  return edit(request, { kind: 'add', elements, whenAbsent: false }, renderReply);
}

function planIncrement(request: Request): Plan {
  const by = integerAt(request, 3);
  if (by === undefined) return notAnInteger;
  return edit(request, { kind: 'increment', name: request.key(2), by }, (reply, answer) => {
    if (answer.kind === 'error' && answer.problem === 'notAnInteger') reply.error('ERR hash value is not an integer');
    else renderAnswer(reply, answer);
  });
}

/** HRANDFIELD key [count [WITHVALUES]]. With a negative count, fields may repeat. */
function planRandom(request: Request, _client: Client, { world }: CommandContext): Plan {
  const seed = world.entropy.u32();
  if (request.count === 2) return ask(look(request, { kind: 'random', count: 1, repeats: false, seed }), renderName);
  const given = numberAt(request, 2);
  if (given === undefined) return notAnInteger;
  if (request.count > 4 || (request.count === 4 && request.word(3) !== 'withvalues')) return syntaxError;
  const count = Math.abs(given);
  const isTooMany = (given < 0 && count > randomCountMax) || (request.count === 4 && count > randomPairsMax);
  if (isTooMany) return fail('ERR value is out of range');
  const at: Look = { kind: 'random', count: Math.min(count, Number.MAX_SAFE_INTEGER), repeats: given < 0, seed };
  return ask(look(request, at), request.count === 4 ? renderPairs : renderNames);
}

/** Names and values: as pairs in RESP3, as a flat array in RESP2. */
const renderPairs: RenderReply = (reply, answer) => {
  if (answer.kind !== 'elements') return renderAnswer(reply, answer);
  const arePairs = reply.protocol === 3;
  reply.array(answer.elements.length * (arePairs ? 1 : 2));
  for (const { name, value } of answer.elements) {
    if (arePairs) reply.array(2);
    reply.bulkKey(name);
    reply.bulk(value);
  }
};
