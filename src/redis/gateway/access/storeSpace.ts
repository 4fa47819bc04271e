import type { Key } from '../../../foundation/base/index.ts';
import { type Answer, type SimpleAnswer, withPrefix } from '../../../store/command/index.ts';
import type { Client } from '../client.ts';
import type { Ask, Plan } from '../plan.ts';
import type { IdSigner } from './operationId.ts';
import { Rights } from './rights.ts';
import { newUser } from './user.ts';

/**
 * Authenticates the stores of applications, and signs the ids of their operations. Each store has a user, and keys that
 * only this user sees.
 */
export interface StoreUsers extends IdSigner {
  /** Whether this is the name and the password of a store. */
  accepts(user: string, password: string): boolean;
}

/** The rights of a store's user: all commands on its own keys, and none that concern the system. */
export const storeRights = new Rights({
  ...newUser('store'),
  isOn: true,
  keys: ['*'],
  channels: ['*'],
  commands: [
    '+@all',
    '-@admin',
    '-@dangerous',
    '-selfman',
    '+selfman|order',
    '+keys',
    '+flushdb',
    '+flushall',
    '+swapdb',
    '+restore',
    '+info',
    '+sort',
    '+sort_ro',
  ],
});

/** Adapts a plan to the store and the database of a client. */
export function confined<P extends Plan>(plan: P, { prefix }: Client): P | Ask {
  const isMapped = prefix !== '' && plan.kind === 'ask' && !plan.isRecord && plan.ownKeys === undefined;
  return isMapped ? inSpace(plan, prefix) : plan;
}

/** Adds a prefix to the keys of commands, and removes it from answers. */
function inSpace(plan: Ask, prefix: Key): Ask {
  const { command, renderReply, next } = plan;
  const mapped: Ask = {
    ...plan,
    command: withPrefix(command, prefix),
    renderReply: (reply, answer) => renderReply(reply, withoutPrefix(answer, prefix)),
  };
  if (next === undefined) return mapped;
  return {
    ...mapped,
    next: (answer) => {
      const following = next(withoutPrefix(answer, prefix));
      return following && withPrefix(following, prefix);
    },
  };
}

export function withoutPrefix<A extends Answer | SimpleAnswer>(answer: A, prefix: Key): A {
  const take = (key: Key): Key => (key.startsWith(prefix) ? key.slice(prefix.length) : '');
  switch (answer.kind) {
    case 'rows':
      return { ...answer, rows: answer.rows.map((row) => ({ ...row, key: take(row.key) })) };
    case 'popped':
      return { ...answer, key: take(answer.key) };
    case 'executed':
      return { ...answer, answers: answer.answers.map((one) => withoutPrefix(one, prefix)) };
    case 'outcome':
      return { ...answer, answer: answer.answer && withoutPrefix(answer.answer, prefix) };
    case 'changes': {
      // The cell may begin before the keys of the store, and end after them.
      const end = answer.to?.startsWith(prefix) ? take(answer.to) : undefined;
      const changes = answer.changes.map((change) => ({ ...change, key: take(change.key) }));
      return { ...answer, from: take(answer.from), to: end, changes };
    }
    default:
      return answer;
  }
}
