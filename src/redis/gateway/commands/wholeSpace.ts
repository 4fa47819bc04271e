import { AssertionError, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import {
  type Answer,
  appStoresIn,
  type Command,
  databaseCount,
  type SimpleAnswer,
  type SimpleCommand,
  withoutAppStores,
} from '../../../store/command/index.ts';
import { rangeRowsMax } from '../../../store/state/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { keysBytesMax } from '../limits.ts';
import { type Ask, ask, type Plan, type RenderReply } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import { askAll, type Questions } from './questions.ts';
import { renderAnswer, rendererOf } from './render.ts';

// Counts and deletes all keys of databases. Cells do that at once. The keys of an application have no cells of their
// own, and a script can only make changes that it can revert, so these go page by page. So do the keys beside
// those of applications (DB-3).

/** The command that lists keys of a range, without their values. */
export function keysOf({ from, to }: Range, rowsMax: number): SimpleCommand {
  return { kind: 'range', from, to, rowsMax, bytesMax: keysBytesMax, isDown: false, withValues: false };
}

/** FLUSHALL in a transaction. It holds only in a system of one cell, which has no other databases. */
export const clearOfAll: SimpleCommand = { kind: 'clear' };

const otherDatabases = Array.from({ length: databaseCount - 1 }, (_, i) => i + 1);

/** The selected database, or all that have keys. */
type Which = 'selected' | 'all';

/** `render` gets the number of keys of each database. */
export function planCount(
  which: Which,
  client: Client,
  context: CommandContext,
  render: (reply: ReplyWriter, counts: ReadonlyMap<number, number>) => void,
): Plan {
  if (isOneCommand(which, client, context)) {
    const renderReply = rendererOf('integer', (reply, { value }) => render(reply, new Map([[0, Number(value)]])));
    return ask({ kind: 'count' }, renderReply);
  }
  const counts = new Map<number, number>();
  function* count(database: number): Questions {
    // Many clients send INFO whenever they connect, so it must stay cheap, and counts the keys of applications too.
    const answer = yield* which === 'all' ? whole('count', client, database) : own('count', client, database);
    if (answer.kind === 'integer') counts.set(database, Number(answer.value));
  }
  return planEach(which, client, true, count, (reply) => render(reply, counts));
}

export function planClear(which: Which, client: Client, context: CommandContext): Plan {
  if (isOneCommand(which, client, context)) return ask(which === 'all' ? clearOfAll : { kind: 'clear' }, renderClear);
  function* clear(database: number): Questions {
    yield* own('clear', client, database);
  }
  return planEach(which, client, false, clear, (reply) => reply.ok());
}

const renderClear = rendererOf('notDone', (reply) =>
  reply.error('TRYAGAIN an application has just begun to use its store, command not executed, try again'),
);

function isOneCommand(which: Which, client: Client, { hasDatabases }: CommandContext): boolean {
  return client.prefix === '' && client.transaction !== undefined && (which === 'selected' || !hasDatabases());
}

export function isOnWholeCell({ kind }: Command): boolean {
  return kind === 'count' || kind === 'clear';
}

/** Returns a plan that goes on with `plan` if no application has a key in database 0, and else with `other`. */
export function unlessAppStores(plan: Ask, other: () => Ask): Ask {
  const choose = (answer: Answer): Ask => (isEmptyPage(answer) ? plan : other());

  return { ...ask(keysOf(appStoresIn(0), 1), renderAnswer), ownKeys: [], next: () => undefined, choose };
}

function isEmptyPage(answer: Answer): boolean {
  return answer.kind === 'rows' && answer.rows.length === 0;
}

/** Like `whole`, without the stores of applications. */
function* own(kind: 'count' | 'clear', client: Client, database: number): Generator<Command, Answer, Answer> {
  if (client.space !== '' || client.isScript) return yield* whole(kind, client, database);

  if (isEmptyPage(yield keysOf(appStoresIn(database), 1))) {
    const answer = yield* whole(kind, client, database);
    if (answer.kind !== 'notDone') return answer;
  }

  return yield* pageByPage(kind, prefixRange(client.prefixOf(database)));
}

function* whole(kind: 'count' | 'clear', client: Client, database: number): Generator<Command, Answer, Answer> {
  const range = prefixRange(client.prefixOf(database));
  if (client.space !== '' || client.isScript) return yield* pageByPage(kind, range);
  return yield database === 0 ? { kind } : { kind: `${kind}Cell`, ...range };
}

/** Returns the answer that `count` or `clear` would give for a range, without the stores of applications in it. */
export function* pageByPage(kind: 'count' | 'clear', range: Range): Generator<SimpleCommand, SimpleAnswer, Answer> {
  let value = 0;
  for (const part of withoutAppStores(range)) value += yield* pagesOf(kind, part);

  return kind === 'count' ? { kind: 'integer', value } : { kind: 'ok', version: 0 };
}

/** Returns the number of keys. */
function* pagesOf(kind: 'count' | 'clear', range: Range): Generator<SimpleCommand, number, Answer> {
  for (let from = range.from, sum = 0; ;) {
    const page = yield keysOf({ from, to: range.to }, rangeRowsMax);
    const keys = page.kind === 'rows' ? page.rows.map(({ key }) => key) : [];
    sum += keys.length;
    if (kind === 'clear' && keys.length > 0) yield { kind: 'delete', keys };
    if (page.kind !== 'rows' || !page.more) return sum;
    from = keyAfter(keys.at(-1)!);
  }
}

function planEach(
  which: Which,
  client: Client,
  isRead: boolean,
  each: (database: number) => Questions,
  say: (reply: ReplyWriter) => void,
): Plan {
  const selected = client.nextDatabase;
  function* all(): Questions {
    if (which === 'selected') return yield* each(selected);

    // A database gets its cells with its first command, so the empty ones are left alone.
    const commands = otherDatabases.map((database) => keysOf(prefixRange(client.prefixOf(database)), 1));
    const found = yield { kind: 'transaction', checks: [], ranges: [], commands };
    if (found.kind !== 'executed') return;

    yield* each(0);
    for (const [i, page] of found.answers.entries())
      if (page.kind === 'rows' && page.rows.length > 0) yield* each(i + 1);
  }
  if (client.transaction !== undefined)
    return { kind: 'procedure', keys: [], isRead, needsAllKeys: !isRead, run: notRun };

  const renderReply: RenderReply = (reply, answer) =>
    answer.kind === 'error' ? renderAnswer(reply, answer) : say(reply);
  const plan = askAll(all(), renderReply);
  const next = (answer: Answer): Command | undefined => (answer.kind === 'error' ? undefined : plan.next!(answer));
  return { ...plan, next, ownKeys: [], needsAllKeys: !isRead };
}

/** Inside MULTI the request goes to the leader as a script, which plans it again, page by page. */
function notRun(): void {
  throw new AssertionError('a script is inside a transaction');
}
