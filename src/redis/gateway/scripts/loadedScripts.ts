import { bytesOfKey, type Key, keyOfBytes, prefixRange, textOfBytes } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { CommandContext } from '../commandContext.ts';
import { keysOf } from '../commands/wholeSpace.ts';
import { loadedScriptBytesMax, loadedScriptBytesMin, loadedScriptsMax } from '../limits.ts';
import type { CachedScript } from './scriptCache.ts';

// SCRIPT LOAD writes a script to the system's records, because libraries load it at one connection and call it at
// another. The record with an empty hash counts the bytes of a store's scripts.

/** `done` gets false if the records could not be reached. */
type Done = (isDone: boolean) => void;
type Steps = Generator<Command, void, Answer>;

function keyOf(space: Key, sha: string): Key {
  return systemRecords.scripts.at(`${space}/${sha}`).key;
}

function run(steps: Steps, context: CommandContext, done: Done, answer?: Answer): void {
  const next = answer === undefined ? steps.next() : steps.next(answer);
  if (next.done) return done(true);
  context.askRecords(next.value, (reply) => {
    if (reply.kind === 'done' && reply.answer.kind !== 'error') run(steps, context, done, reply.answer);
    else done(false);
  });
}

/** Above the limit a script stays in the cache of this peer alone, like one of EVAL. */
export function storeScript({ script, source, space }: CachedScript, context: CommandContext, done: Done): void {
  const key = keyOf(space, script.sha);
  const counter = keyOf(space, '');
  function* steps(): Steps {
    const known = yield { kind: 'exists', keys: [key] };
    if (known.kind === 'integer' && known.value === 1) return;

    const used = yield { kind: 'get', key: counter };
    if (used.kind === 'value' && Number(textOfBytes(used.value)) >= loadedScriptBytesMax) return;

    const when = { kind: 'always' } as const;
    const expiry = { kind: 'never' } as const;
    const commands = [
      { kind: 'put', key, value: bytesOfKey(source), when, expiry, returnPrevious: false },
      { kind: 'increment', key: counter, by: Math.max(source.length, loadedScriptBytesMin) },
    ] as const;
    yield { kind: 'transaction', checks: [{ key, version: 0 }], ranges: [], commands };
  }
  run(steps(), context, done);
}

/** Puts those of the scripts into the cache of this peer that another peer has loaded. */
export function fetchScripts(space: Key, shas: readonly string[], context: CommandContext, done: Done): void {
  function* steps(): Steps {
    for (const sha of shas) {
      const found = yield { kind: 'get', key: keyOf(space, sha) };
      if (found.kind === 'value') context.scripts.add(space, keyOfBytes(found.value));
    }
  }
  run(steps(), context, done);
}

export function deleteScripts(space: Key, context: CommandContext, done: Done): void {
  function* steps(): Steps {
    for (let more = true; more;) {
      const page = yield keysOf(prefixRange(keyOf(space, '')), loadedScriptsMax);
      if (page.kind !== 'rows' || page.rows.length === 0) return;
      yield { kind: 'delete', keys: page.rows.map(({ key }) => key) };
      more = page.more;
    }
  }
  run(steps(), context, done);
}
