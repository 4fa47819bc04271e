import { type Bytes, bytesEqual, bytesOfText, checksum } from '../../../foundation/base/index.ts';
import type { Command } from '../../command/index.ts';
import { doneBytes, forgotten } from '../commands/cachedResults.ts';

/**
 * The result of a script that is too large for the log. The leader keeps it until the entry is applied. One is enough,
 * because such a script is proposed with nothing in flight. This is no part of the replicated state.
 */
export class WithheldResult {
  #kept: { readonly token: Bytes; readonly result: Bytes } | undefined;

  /** Returns the token that the log gets instead. */
  keep(result: Bytes): Bytes {
    const token = bytesOfText(`${result.length} ${checksum(result)}`);
    this.#kept = { token, result };
    return token;
  }

  /** Returns an encoded `OperationResult`, which is `forgotten` at any other replica. */
  take(token: Bytes): Bytes {
    const kept = this.#kept;
    this.#kept = undefined;
    if (kept === undefined || !bytesEqual(kept.token, token)) return forgotten;

    return doneBytes({ kind: 'ran', result: kept.result }, true);
  }
}

export function withheldTokenOf(command: Command): Bytes | undefined {
  return command.kind === 'scriptEffects' && command.stop === 'withheld' ? command.result : undefined;
}
