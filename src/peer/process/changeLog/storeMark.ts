import { contains, type Key, type Range, reservedFrom, userKeyBytesMax } from '../../../foundation/base/index.ts';
import { ask } from '../../../sdk/client/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { Root } from '../core/root.ts';
import { markMsMax } from './limits.ts';

/** No program uses keys with this suffix, so locks on them block no client. */
const suffix: Key = '\0\xfe\x8f\xc1mark\xf7\x91';
/** A transaction needs a write to be logged. Few scans reach so high a key. */
const noWrite: SimpleCommand = { kind: 'delete', keys: ['\xff'.repeat(16) + suffix] };

/**
 * Commits a transaction over all cells that changes nothing, and returns its version. Everything that was committed
 * before has a lower one, and everything that begins later a higher one, whatever the clocks say.
 */
export async function markStore({ bridge, state }: Pick<Root, 'bridge' | 'state'>): Promise<number> {
  const cells = (await state()).cells.filter(({ from }) => from < reservedFrom);
  const commands: SimpleCommand[] = [{ kind: 'exists', keys: cells.map(keyWithin) }, noWrite];

  const answer = await ask(bridge, { kind: 'transaction', checks: [], ranges: [], commands }, markMsMax);
  if (answer.ok && answer.value.kind === 'executed') return answer.value.version;

  throw new Error(`not all cells accept writes: ${answer.ok ? answer.value.kind : answer.error.message}`);
}

function keyWithin(range: Range): Key {
  const key = range.from + suffix;
  return key.length <= userKeyBytesMax && contains(range, key) ? key : range.from;
}
