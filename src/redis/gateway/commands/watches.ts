import { assert, contains, type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import { type Answer, type ChangePosition, type Command, isBefore } from '../../../store/command/index.ts';
import { longKeyBytesMax } from '../../../store/state/index.ts';
import { noKey, usableKeys } from '../access/accessCheck.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { watchesMax } from '../limits.ts';
import { type Ask, fail, type Plan } from '../plan.ts';
import type { Request } from '../protocol/request.ts';
import { askAll, type Questions } from './questions.ts';
import { renderAnswer } from './render.ts';

type Changes = Answer & { readonly kind: 'changes' };

export function planWatch(request: Request, client: Client, { users }: CommandContext): Plan {
  if (client.transaction !== undefined) return fail('ERR WATCH inside MULTI is not allowed');

  const keys = request.keys(1);
  if (keys.some((key) => key.length > longKeyBytesMax))
    return fail(`ERR the key is longer than ${longKeyBytesMax} bytes`);
  if (client.watches.size + keys.length > watchesMax) return fail('ERR too many watched keys');
  if (!keys.every(usableKeys(client, users))) return noKey;

  const { prefix } = client;
  client.blindWatches++;

  const places = new Map<Key, ChangePosition>();
  return askAll(readPositions(keys, places), (reply, answer) => {
    if (answer.kind !== 'versions') return renderAnswer(reply, answer);
    client.blindWatches--;
    for (const [i, key] of keys.entries()) {
      const version = answer.versions[i]!;
      const place = version === 0 ? places.get(key) : undefined;
      // A key that is watched already keeps its older version, so that a change since then counts.
      if (!client.watches.has(prefix + key)) client.watches.set(prefix + key, { version, place });
    }
    reply.ok();
  });
}

/**
 * Executes the transaction, unless a key that did not exist has been written since WATCH, even if it was deleted again.
 * The version check of the transaction cannot detect that, because all missing keys have the same version. A key that
 * is written and deleted after these reads changes while EXEC is in flight. By then the client has read everything that
 * its decision depends on.
 */
export function unlessTouched(places: ReadonlyMap<Key, ChangePosition>, plan: Ask): Ask {
  const paged = askAll(compare(places, plan.command), (reply, answer) => {
    if (answer.kind === 'changes') reply.nilArray();
    else plan.renderReply(reply, answer);
  });
  return { ...plan, ...paged, encoded: undefined };
}

/**
 * Reads the versions of keys. Positions are read before the versions that count, so that no change between the two is
 * missed.
 */
function* readPositions(keys: readonly Key[], places: Map<Key, ChangePosition>): Questions {
  for (;;) {
    const answer = yield { kind: 'versions', keys };
    if (answer.kind !== 'versions') return;
    const absent = keys.filter((key, i) => answer.versions[i] === 0 && !places.has(key));
    if (absent.length === 0) return;
    for (const [key, place] of yield* placesOfNow(absent)) places.set(key, place);
  }
}

function* compare(places: ReadonlyMap<Key, ChangePosition>, transaction: Command): Questions {
  for (const [key, end] of yield* placesOfNow([...places.keys()])) {
    // A cell that was merged meanwhile first returns older changes again. Only the position says how far an answer
    // goes.
    for (let place = places.get(key)!; isBefore(place, end);) {
      const answer = changesIn(yield changesCommand({ from: key, to: keyAfter(key) }, place));
      // A deletion needs no check. Either a write came before it, or the key had expired already when WATCH did not
      // find it: an expiry is reported later than it takes effect.
      if (answer.missed || answer.changes.some(({ kind }) => kind === 'put' || kind === 'edit')) return;
      place = answer.next;
    }
  }
  yield transaction;
}

/** For each key the current position in the change feed: all later changes come after it. */
function* placesOfNow(keys: readonly Key[]): Generator<Command, Map<Key, ChangePosition>, Answer> {
  const places = new Map<Key, ChangePosition>();
  // In ascending order, so that each cell is asked once.
  for (const key of [...keys].sort()) {
    if (places.has(key)) continue;
    const cell = changesIn(yield changesCommand({ from: key, to: undefined }, undefined));
    for (const one of keys) if (contains(cell, one)) places.set(one, cell.next);
  }
  return places;
}

function changesIn(answer: Answer): Changes {
  assert(answer.kind === 'changes', () => `expected changes, got ${answer.kind}`);
  return answer;
}

/** A single change is enough to know that there are some. */
function changesCommand({ from, to }: Range, since: ChangePosition | undefined): Command {
  return { kind: 'changes', from, to, since, rowsMax: 1, bytesMax: 0, waits: false, locks: false };
}
