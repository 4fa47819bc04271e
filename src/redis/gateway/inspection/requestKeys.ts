import type { Key } from '../../../foundation/base/index.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { numberAt } from '../commands/numbers.ts';
import { destinationKeysOf } from '../commands/procedures/destinationKeys.ts';
import { streamKeysOf } from '../commands/streams/readCommands.ts';
import type { Request } from '../protocol/request.ts';

/** The keys among the words of a request with a fitting arity; undefined if the words are invalid. */
export function keysOfRequest(entry: CommandEntry, request: Request): Key[] | undefined {
  const movable = entry.flags.includes('movablekeys') ? movableKeys(entry, request) : [];
  return movable && [...fixedKeys(entry, request), ...movable];
}

function fixedKeys({ keys: [first, last, step] }: CommandEntry, request: Request): Key[] {
  const keys: Key[] = [];
  const end = last < 0 ? request.count + last : Math.min(last, request.count - 1);
  for (let i = first; first > 0 && i <= end; i += step) keys.push(request.key(i));
  return keys;
}

/** The number of keys comes after the fixed keys, a script, or the timeout of a blocking command. */
function movableKeys({ keys, flags, group }: CommandEntry, request: Request): Key[] | undefined {
  if (group === 'stream') return streamKeysOf(request);
  if (group === 'generic' || group === 'geo') return destinationKeysOf(request);

  const numbered = keys[1] + (flags.includes('blocking') || group === 'scripting' ? 2 : 1);
  const count = numberAt(request, numbered) ?? 0;
  const found = request.keys(numbered + 1).slice(0, Math.max(0, count));
  if (flags.includes('no_mandatory_keys')) return found.length === count ? found : [];
  return count > 0 && found.length === count ? found : undefined;
}
