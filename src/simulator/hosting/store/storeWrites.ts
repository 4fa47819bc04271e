/** The numbered writes that instances make to their store. Each adds a key, and some also change the component. */
import { type Bytes, encode, type Key } from '../../../foundation/base/index.ts';
import { decoded, noContent, RangeKeys, storedComponent } from '../../../sdk/appSdk/core/index.ts';
import type { Command, SimpleCommand } from '../../../store/command/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';
import { cart } from '../applications.ts';
import { writesPerComponentChange } from '../limits.ts';

const writePrefix = 'write:';

export function writeCommand(store: string, write: number): Command {
  const commands = [putOf(storePrefixOf(store) + writePrefix + write, new Uint8Array())];
  if (write % writesPerComponentChange === 0) commands.push(putOf(cartKeyOf(store), cartWith(write)));

  return { kind: 'transaction', checks: [], ranges: [], commands };
}

/** Returns the number of the write that has added a key to a store; undefined for any other key. */
export function writeOf(store: string, key: Key): number | undefined {
  const prefix = storePrefixOf(store) + writePrefix;

  return key.startsWith(prefix) ? Number(key.slice(prefix.length)) : undefined;
}

export function writesIn(store: string, state: ReadonlyMap<Key, Bytes>): ReadonlySet<number> {
  return new Set([...state.keys()].flatMap((key) => writeOf(store, key) ?? []));
}

/** Whether the change log has sent a command to learn the present version. It changes nothing. */
export function isMark(command: Command): boolean {
  return command.kind === 'transaction' && command.commands[0]?.kind === 'exists';
}

export function cartKeyOf(store: string): Key {
  return storePrefixOf(store) + RangeKeys.of(cart).record(cart.name);
}

/** Returns the number of the write whose state a record of the component has. */
export function cartStateOf(record: Bytes | undefined): string | undefined {
  return record && decoded(storedComponent, record)?.content.saved?.forms[0]?.state;
}

function cartWith(write: number): Bytes {
  const content = { ...noContent, saved: { forms: [{ version: '', state: String(write) }], versions: [] } };
  const stamps = { stamp: '', eventStamp: undefined };

  return encode(storedComponent, { kind: 'component', name: cart.name, ...stamps, content, callers: [] });
}

function putOf(key: Key, value: Bytes): SimpleCommand {
  return { kind: 'put', key, value, when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false };
}
