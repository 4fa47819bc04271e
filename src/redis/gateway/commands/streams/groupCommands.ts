import { lowestId, type StreamEdit } from '../../../../store/command/index.ts';
import { type CommandEntry, entriesOf } from '../../commandEntry.ts';
import { fail, notAnInteger, type Plan } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { planSubcommand, type Subcommand } from '../subcommands.ts';
import {
  boundAt,
  counterAt,
  idAt,
  invalidId,
  noGroupText,
  planEdit,
  subcommandError,
  withErrors,
} from './streamArguments.ts';

const needsKey =
  'ERR The XGROUP subcommand requires the key to exist. ' +
  'Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.';

const subcommands = new Map<string, Subcommand>([
  ['create', { arity: -5, plan: (request) => planPosition(request, true) }],
  ['setid', { arity: -5, plan: (request) => planPosition(request, false) }],
  ['destroy', { arity: 4, plan: (request) => plan(request, { kind: 'removeGroup', group: request.key(3) }) }],
  ['createconsumer', { arity: 5, plan: (request) => planConsumer(request, 'createConsumer') }],
  ['delconsumer', { arity: 5, plan: (request) => planConsumer(request, 'removeConsumer') }],
]);

export const groupCommand: CommandEntry = entriesOf('stream', [2, 2, 1])(
  'xgroup',
  -2,
  'write denyoom',
  '5.0.0',
  'Creates, moves and removes consumer groups and their consumers.',
  (request, client, context) => planSubcommand('xgroup', subcommands, request, client, context),
);

function plan(request: Request, does: StreamEdit): Plan {
  return planEdit(request.key(2), does, withErrors(needsKey, noGroupText(request)));
}

function planConsumer(request: Request, kind: 'createConsumer' | 'removeConsumer'): Plan {
  return plan(request, { kind, group: request.key(3), consumer: request.key(4) });
}

/** CREATE or SETID, then: key group id [MKSTREAM] [ENTRIESREAD count] */
function planPosition(request: Request, isCreate: boolean): Plan {
  let creates = false;
  let entriesRead: number | undefined;
  for (let i = 5; i < request.count; i++) {
    const word = request.word(i);
    if (isCreate && word === 'mkstream') creates = true;
    else if (word === 'entriesread' && i + 1 < request.count) {
      const count = counterAt(request, ++i);
      if (count === undefined) return notAnInteger;
      if (count < -1) return fail('ERR value for ENTRIESREAD must be positive or -1');
      entriesRead = count < 0 ? undefined : count;
    } else return subcommandError(request);
  }

  const word = request.word(4);
  const isEdge = !isCreate && (word === '-' || word === '+');
  const id = word === '$' ? lowestId : isEdge ? boundAt(request, 4, 'start') : (idAt(request, 4) ?? invalidId);
  if (typeof id !== 'string') return id;

  const position = { group: request.key(3), lastId: word === '$' ? undefined : id, entriesRead };
  return plan(request, isCreate ? { kind: 'createGroup', ...position, creates } : { kind: 'moveGroup', ...position });
}
