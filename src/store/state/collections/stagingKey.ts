import { type Key, levelFor } from '../../../foundation/base/index.ts';
import type { SimpleAnswer, SimpleCommand } from '../../command/index.ts';

/** A zero byte, so that hardly any key lies between a key and its staging key, and then bytes too unusual for a user. */
const suffix = '\0\xfe\x8f\xc1staged\xf7\x91';

/** The hidden key that collects the rows for a key. No listing, count, change feed or backup has it (COL-9). */
export function stagingKeyOf(key: Key): Key {
  return key + suffix;
}

export function isStagingKey(key: Key, level: number): boolean {
  return key.charCodeAt(key.length - 1) === 0x91 && level >= levelFor.stagedCopies && key.endsWith(suffix);
}

export const hiddenKey: SimpleAnswer = {
  kind: 'error',
  problem: 'malformed',
  text: 'keys with this ending are reserved for the store',
};

/** Whether a command would read or change staged rows. The keys that it creates are validated apart from this. */
export function reachesStagedRows(command: SimpleCommand, level: number): boolean {
  const { kind, key, keys }: { kind: SimpleCommand['kind']; key?: Key; keys?: readonly Key[] } = command;
  if (key !== undefined) return isStagingKey(key, level) && kind !== 'stageRows' && kind !== 'adoptRows';

  return keys?.some((one) => isStagingKey(one, level)) ?? false;
}
