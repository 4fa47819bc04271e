import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { notAnInteger, type Plan, type RenderReply, wrongArity } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { planDecimal, renderSum } from '../counters.ts';
import { integerAt } from '../numbers.ts';
import { renderAnswer, rendererOf } from '../render.ts';
import { planRandom, plansOf } from './collectionPlans.ts';
import {
  renderFieldPairs,
  renderFields,
  renderFirst,
  renderFirstFlag,
  renderNames,
  renderValues,
} from './collectionRender.ts';
import { planScanOf } from './collectionScan.ts';

const entry = entriesOf('hash');
const { read, edit } = plansOf('hash');

const planRandomFields = planRandom('hash', { option: 'withvalues', render: renderFieldPairs });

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
    read(request, { kind: 'values', names: request.keys(2) }, renderFirst),
  ),
  entry('hmget', -3, 'readonly fast', '2.0.0', 'Returns the values of fields of a hash.', (request) =>
    read(request, { kind: 'values', names: request.keys(2) }),
  ),
  entry('hdel', -3, 'write fast', '2.0.0', 'Removes fields of a hash.', (request) =>
    edit(request, { kind: 'remove', names: request.keys(2) }),
  ),
  entry('hexists', 3, 'readonly fast', '2.0.0', 'Checks whether a field exists in a hash.', (request) =>
    read(request, { kind: 'holds', names: request.keys(2) }, renderFirstFlag),
  ),
  entry('hlen', 2, 'readonly fast', '2.0.0', 'Returns the number of fields of a hash.', (request) =>
    read(request, { kind: 'size' }),
  ),
  entry('hstrlen', 3, 'readonly fast', '3.2.0', 'Returns the length of the value of a field of a hash.', (request) =>
    read(request, { kind: 'values', names: request.keys(2) }, renderLength),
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
    read(request, { kind: 'elements' }, renderFields),
  ),
  entry('hkeys', 2, 'readonly', '2.0.0', 'Returns all field names of a hash.', (request) =>
    read(request, { kind: 'elements' }, renderNames),
  ),
  entry('hvals', 2, 'readonly', '2.0.0', 'Returns all values of a hash.', (request) =>
    read(request, { kind: 'elements' }, renderValues),
  ),
  entry('hrandfield', -2, 'readonly', '6.2.0', 'Returns random fields of a hash.', planRandomFields),
  entry('hscan', -3, 'readonly', '2.8.0', 'Iterates over the fields of a hash.', (request) =>
    planScanOf(request, 'hash'),
  ),
];

const renderDecimal: RenderReply = (reply, answer) => {
  if (answer.kind === 'error' && answer.problem === 'notADecimal') reply.error('ERR hash value is not a float');
  else renderSum(reply, answer);
};

const renderOk = rendererOf('integer', (reply) => reply.ok());

const renderLength: RenderReply = (reply, answer) => {
  const [first] = answer.kind === 'many' ? answer.answers : [];
  if (first === undefined) renderAnswer(reply, answer);
  else reply.integer(first.kind === 'value' ? first.value.length : 0);
};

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
