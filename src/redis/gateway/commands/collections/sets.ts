import { emptyBytes, type Key } from '../../../../foundation/base/index.ts';
import type { Combination } from '../../../../store/command/index.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { allKeys, type CommandEntry, entriesOf, noKeys, twoKeys } from '../../commandEntry.ts';
import { ask, fail, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { numberAt } from '../numbers.ts';
import { renderAnswer } from '../render.ts';
import { limitedCountAt, planRandom, plansOf, popCountOf } from './collectionPlans.ts';
import { renderFirstFlag, renderFlags, renderMembers, renderName } from './collectionRender.ts';
import { planScanOf } from './collectionScan.ts';

const entry = entriesOf('set');
const { read, edit } = plansOf('set');

/** Sets: unordered, unique members. */
export const setCommands: readonly CommandEntry[] = [
  entry('sadd', -3, 'write denyoom fast', '1.0.0', 'Adds members to a set.', (request) => {
    const elements = request.keys(2).map((name) => ({ name, value: emptyBytes }));
    return edit(request, { kind: 'add', elements, whenAbsent: true });
  }),
  entry('srem', -3, 'write fast', '1.0.0', 'Removes members from a set.', (request) =>
    edit(request, { kind: 'remove', names: request.keys(2) }),
  ),
  entry('smove', 4, 'write fast', '1.0.0', 'Moves a member from one set to another.', planMove, twoKeys),
  entry('spop', -2, 'write fast', '1.0.0', 'Removes and returns random members of a set.', planPop),
  entry('srandmember', -2, 'readonly', '1.0.0', 'Returns random members of a set.', planRandom('set')),
  entry('scard', 2, 'readonly fast', '1.0.0', 'Returns the number of members of a set.', (request) =>
    read(request, { kind: 'size' }),
  ),
  entry('sismember', 3, 'readonly fast', '1.0.0', 'Checks whether a value is a member of a set.', (request) =>
    read(request, { kind: 'holds', names: request.keys(2) }, renderFirstFlag),
  ),
  entry('smismember', -3, 'readonly fast', '6.2.0', 'Checks which of several values are members of a set.', (request) =>
    read(request, { kind: 'holds', names: request.keys(2) }, renderFlags),
  ),
  entry('smembers', 2, 'readonly', '1.0.0', 'Returns all members of a set.', (request) =>
    read(request, { kind: 'elements' }, renderMembers),
  ),
  entry('sscan', -3, 'readonly', '2.8.0', 'Iterates over the members of a set.', (request) =>
    planScanOf(request, 'set'),
  ),
  ...combinations('sinter', 'intersection', 'Returns the intersection of sets.'),
  ...combinations('sunion', 'union', 'Returns the union of sets.'),
  ...combinations('sdiff', 'difference', 'Returns the difference of sets.'),
  entry(
    'sintercard',
    -3,
    'readonly movablekeys',
    '7.0.0',
    'Returns the number of members of the intersection of sets.',
    planCard,
    noKeys,
  ),
];

function combinations(name: string, how: Combination, summary: string): CommandEntry[] {
  return [
    entry(
      name,
      -2,
      'readonly',
      '1.0.0',
      summary,
      (request) => ask({ kind: 'combine', keys: request.keys(1), how }, renderMembers),
      allKeys,
    ),
    entry(
      `${name}store`,
      -3,
      'write denyoom',
      '1.0.0',
      `${summary.replace('Returns', 'Stores')} Atomic, even if the keys are in different cells.`,
      (request) => ask({ kind: 'combineInto', keys: request.keys(2), how, to: request.key(1) }, renderAnswer),
      allKeys,
    ),
  ];
}

function planMove(request: Request): Plan {
  const [key, to, member] = request.keys(1) as [Key, Key, Key];
  return ask({ kind: 'moveMember', key, to, member }, renderAnswer);
}

function planPop(request: Request, client: Client, { world }: CommandContext): Plan {
  if (request.count > 3) return syntaxError;
  const seed = (client.random ?? world.entropy).u32();
  if (request.count === 2) return edit(request, { kind: 'takeRandom', count: 1, seed }, renderName);
  const count = popCountOf(request);
  return typeof count === 'number' ? edit(request, { kind: 'takeRandom', count, seed }, renderMembers) : count;
}

/** SINTERCARD numkeys key ... [LIMIT n]. 0 means no limit. */
function planCard(request: Request): Plan {
  const count = numberAt(request, 1);
  if (count === undefined || count < 1) return fail('ERR numkeys should be greater than 0');
  if (count > request.count - 2) return fail("ERR Number of keys can't be greater than number of args");
  const keys = request.keys(2).slice(0, count);
  const render = limitedCountAt(request, 2 + count);
  return 'kind' in render ? render : ask({ kind: 'combine', keys, how: 'intersection' }, render);
}
