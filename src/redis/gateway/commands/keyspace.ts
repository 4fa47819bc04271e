import { type Key, prefixRange } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import { rangeRowsMax } from '../../../store/state/index.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, entriesOf, noKeys } from '../commandEntry.ts';
import { keysBytesMax, scanRowsMax } from '../limits.ts';
import { fail, longPattern, noCommand, type Plan, type RenderReply, syntaxError } from '../plan.ts';
import { Glob } from '../protocol/glob.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { ListedKeys } from './listedKeys.ts';
import { renderAnswer, rendererOf, typeNames } from './render.ts';
import { parseScanOptions } from './scanOptions.ts';
import { keysOf, planClear, planCount } from './wholeSpace.ts';

const generic = entriesOf('generic', noKeys);
const server = entriesOf('server', noKeys);
const tooManyKeys = 'ERR too many keys for one reply, use SCAN';

/** Commands for all keys: list, count, delete. */
export const keyspaceCommands: readonly CommandEntry[] = [
  generic('keys', 2, 'readonly', '1.0.0', 'Returns all keys that match a pattern.', planKeys),
  generic('scan', -2, 'readonly', '2.8.0', 'Iterates over the keys.', planScan),
  server('dbsize', 1, 'readonly fast', '1.0.0', 'Returns the number of keys.', (_request, client, context) =>
    planCount('selected', client, context, (reply, counts) => reply.integer([...counts.values()][0]!)),
  ),
  server('flushdb', -1, 'write', '1.0.0', 'Deletes all keys of the database.', flushOf('selected')),
  server('flushall', -1, 'write', '1.0.0', 'Deletes all keys of all databases.', flushOf('all')),
];

function flushOf(which: 'selected' | 'all'): CommandEntry['plan'] {
  return (request, client, context) => {
    if (request.count > 2) return syntaxError;
    if (request.count === 2 && request.word(1) !== 'async' && request.word(1) !== 'sync') return syntaxError;
    return planClear(which, client, context);
  };
}

/** The keys found so far that are to be shown. */
class Listing {
  readonly #isShown: (key: Key) => boolean;
  readonly #found: Key[] = [];
  #bytes = 0;

  constructor(isShown: (key: Key) => boolean) {
    this.#isShown = isShown;
  }

  get isTooLong(): boolean {
    return this.#bytes > keysBytesMax;
  }

  /** Adds the keys of a page. Returns the last key of the page if more pages follow. */
  add(answer: Answer): Key | undefined {
    if (answer.kind !== 'rows') return undefined;
    for (const { key } of answer.rows) {
      if (!this.#isShown(key)) continue;
      this.#found.push(key);
      this.#bytes += key.length;
    }
    return answer.more ? answer.rows.at(-1)?.key : undefined;
  }

  say(reply: ReplyWriter): void {
    reply.array(this.#found.length);
    for (const key of this.#found) reply.bulkKey(key);
  }
}

/** Collects all pages. Inside MULTI only one page is possible, because EXEC is atomic. */
function planKeys(request: Request, client: Client, { users }: CommandContext): Plan {
  const glob = Glob.of(request.key(1));
  if (glob === undefined) return longPattern;

  const range = prefixRange(glob.prefix);
  const listed = new ListedKeys(client, users, glob.prefix);
  const listing = new Listing((key) => glob.matches(key) && listed.has(key));
  const first = keysOf(range, rangeRowsMax);

  if (client.transaction !== undefined) {
    const renderReply: RenderReply = (reply, answer) => {
      if (answer.kind !== 'rows') renderAnswer(reply, answer);
      else if (listing.add(answer) !== undefined) reply.error(tooManyKeys);
      else listing.say(reply);
    };
    return { kind: 'ask', command: first, renderReply, isFiltered: true };
  }

  const next = (answer: Answer): Command | undefined => {
    const last = listing.add(answer);
    if (last === undefined || listing.isTooLong) return undefined;
    return keysOf({ from: listed.after(last), to: range.to }, rangeRowsMax);
  };

  const renderReply: RenderReply = (reply, answer) => {
    if (answer.kind !== 'rows') renderAnswer(reply, answer);
    else if (listing.isTooLong) reply.error(tooManyKeys);
    else listing.say(reply);
  };

  return { kind: 'ask', command: first, renderReply, next, isFiltered: true };
}

type Rows = Answer & { readonly kind: 'rows' };

function planScan(request: Request, client: Client, commandContext: CommandContext): Plan {
  const options = parseScanOptions(request, 1, true);
  if ('kind' in options) return options;

  const whole = prefixRange(options.glob?.prefix ?? '');
  const from = options.cursor === 0 ? whole.from : commandContext.cursors.get(options.cursor);
  if (from === undefined) return fail('ERR unknown or expired cursor, start again with cursor 0');

  const command = keysOf({ from, to: whole.to }, Math.min(options.count, scanRowsMax));
  const listed = new ListedKeys(client, commandContext.users, whole.from);
  const isShown = (key: Key): boolean => (options.glob?.matches(key) ?? true) && listed.has(key);
  const say = (reply: ReplyWriter, page: Rows, isFound: (key: Key, place: number) => boolean): void => {
    const last = page.more ? page.rows.at(-1) : undefined;
    const found = page.rows.filter(({ key }, i) => isShown(key) && isFound(key, i));
    reply.array(2);
    reply.bulkKey(last === undefined ? '0' : String(commandContext.cursors.keep(listed.after(last.key))));
    reply.array(found.length);
    for (const { key } of found) reply.bulkKey(key);
  };

  if (options.type !== undefined) return planScanOfType(command, options.type, client, say);

  const renderReply = rendererOf('rows', (reply, answer) => say(reply, answer, () => true));
  return { kind: 'ask', command, renderReply, isFiltered: true };
}

/** Reads a page of keys first, then the type of each. */
function planScanOfType(
  command: Command,
  type: string,
  client: Client,
  say: (reply: ReplyWriter, page: Rows, isFound: (key: Key, place: number) => boolean) => void,
): Plan {
  if (client.transaction !== undefined) return noCommand('ERR SCAN with TYPE is not allowed inside a transaction');

  let page: Rows | undefined;
  const next = (answer: Answer): Command | undefined => {
    if (answer.kind !== 'rows' || answer.rows.length === 0) return undefined;
    page = answer;
    const commands = answer.rows.map(({ key }) => ({ kind: 'typeOf', key }) as const);
    return { kind: 'transaction', checks: [], ranges: [], commands };
  };

  const renderReply: RenderReply = (reply, answer) => {
    if (answer.kind === 'rows') return say(reply, answer, () => true);
    if (answer.kind !== 'executed' || page === undefined) return renderAnswer(reply, answer);
    say(reply, page, (_key, place) => {
      const one = answer.answers[place];
      return one?.kind === 'type' && typeNames[one.type ?? 'none'] === type;
    });
  };

  return { kind: 'ask', command, renderReply, next, isFiltered: true };
}
