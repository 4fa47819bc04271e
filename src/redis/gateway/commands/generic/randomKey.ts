import { type Key, prefixRange, Random, type Range } from '../../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../../store/command/index.ts';
import { rangeRowsMax } from '../../../../store/state/index.ts';
import { rightsOf } from '../../access/accessCheck.ts';
import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import { randomKeyPageRows, randomKeyStepsMax } from '../../limits.ts';
import type { Plan } from '../../plan.ts';
import { Glob } from '../../protocol/glob.ts';
import type { ReplyWriter } from '../../protocol/replyWriter.ts';
import type { Request } from '../../protocol/request.ts';
import { ListedKeys } from '../listedKeys.ts';
import { askAll, type Questions } from '../questions.ts';
import { rendererOf } from '../render.ts';
import { keysOf } from '../wholeSpace.ts';

type Reads<T> = Generator<Command, T, Answer>;

export function planRandomKey(_request: Request, client: Client, { users, world }: CommandContext): Plan {
  const random = client.random ?? new Random(world.entropy.u32());
  const listed = new ListedKeys(client, users, '');
  const mayUse = (key: Key): boolean => listed.has(key);
  const patterns = users === undefined ? ['*'] : (rightsOf(client, users)?.user.keys ?? []);
  const prefixes = random.shuffle([...new Set(patterns.map((pattern) => Glob.of(pattern)?.prefix ?? ''))]);
  const say = (reply: ReplyWriter, keys: readonly Key[]): void =>
    keys.length === 0 ? reply.nil() : reply.bulkKey(random.pick(keys));

  // EXEC has one command for it, and a script over several cells runs again after each new read.
  if (client.transaction !== undefined || client.isScript || prefixes.length === 0) {
    const command = keysOf(prefixRange(prefixes.length === 1 ? prefixes[0]! : ''), rangeRowsMax);
    const renderReply = rendererOf('rows', (reply, page) => say(reply, keysIn(page).filter(mayUse)));
    return { kind: 'ask', command, renderReply, isFiltered: true };
  }

  let found: Key[] = [];
  function* search(): Questions {
    for (const prefix of prefixes) {
      const sample = yield* sampleOf(prefixRange(prefix), random);
      found = sample.filter(mayUse);
      if (found.length === 0 && sample.length > 0) found = yield* firstUsable(prefixRange(prefix), listed);
      if (found.length > 0) return;
    }
  }

  const plan = askAll(
    search(),
    rendererOf('rows', (reply) => say(reply, found)),
  );
  return { ...plan, next: (answer) => (answer.kind === 'rows' ? plan.next!(answer) : undefined), isFiltered: true };
}

function keysIn(answer: Answer): Key[] {
  return answer.kind === 'rows' ? answer.rows.map(({ key }) => key) : [];
}

/**
 * Returns all keys of a small range, or neighbors at a random place of a large one. Keys have no ranks, so each step
 * chooses a random value for the first byte in which the keys that are left differ.
 */
function* sampleOf(whole: Range, random: Random): Reads<Key[]> {
  let range = whole;
  let keys = keysIn(yield keysOf(whole, randomKeyPageRows));
  for (let step = 0; step < randomKeyStepsMax && keys.length >= randomKeyPageRows; step++) {
    const first = keys[0]!;
    const [last = first] = keysIn(yield { ...keysOf(range, 1), isDown: true } as Command);
    let shared = 0;
    while (shared < first.length && first[shared] === last[shared]) shared++;
    if (shared >= last.length) break;

    // -1 stands for the key that ends there.
    const low = shared < first.length ? first.charCodeAt(shared) : -1;
    const high = last.charCodeAt(shared);
    const byte = low + random.below(Math.max(1, high - low + 1));
    if (byte < 0) return [first];

    const from = first.slice(0, shared) + String.fromCharCode(byte);
    const page = keysIn(yield keysOf({ from, to: range.to }, randomKeyPageRows));
    if (page.length === 0) break;

    const prefix = page[0]!.slice(0, shared + 1);
    range = prefixRange(prefix);
    keys = page.filter((key) => key.startsWith(prefix));
  }
  return keys;
}

/** For a user with a pattern such as `*:public`, whose keys do not lie together. */
function* firstUsable({ from, to }: Range, listed: ListedKeys): Reads<Key[]> {
  for (;;) {
    const page = yield keysOf({ from, to }, rangeRowsMax);
    const keys = keysIn(page);
    const usable = keys.filter((key) => listed.has(key));
    if (usable.length > 0 || page.kind !== 'rows' || !page.more) return usable;
    from = listed.after(keys.at(-1)!);
  }
}
