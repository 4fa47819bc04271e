import { bytesOfText, type Key, keyOfBytes } from '../../../foundation/base/index.ts';
import { appKeyPrefix, type SimpleCommand } from '../../../store/command/index.ts';
import type { LoopWrites } from './definition.ts';
import { shown } from './fieldChecks.ts';
import { keyBytesMax, outputLengthMax, writeBytesMax, writesMax } from './limits.ts';
import { attributeKey, namePattern, putJson } from './records.ts';

/**
 * The writes of one call of `act`. Invalid ones throw, because the store would refuse them alone and commit the others.
 */
export class Writes implements LoopWrites {
  readonly commands: SimpleCommand[] = [];
  #bytes = 0;

  put(key: string, value: unknown): void {
    this.#put(keyOfText(key), value, writeBytesMax);
  }

  delete(key: string): void {
    this.#add({ kind: 'delete', keys: [keyOfText(key)] }, 0);
  }

  increment(key: string, by = 1): void {
    if (!Number.isSafeInteger(by)) throw new TypeError(`${shown(by)} cannot be added. Use a whole number`);
    this.#add({ kind: 'increment', key: keyOfText(key), by }, 0);
  }

  set(path: string, value: unknown): void {
    const names = String(path).split('/@');
    if (names.length !== 2 || !names.every((name) => namePattern.test(name)))
      throw new TypeError(`invalid path ${shown(path)}. Use LOOP/@ATTRIBUTE`);
    this.#put(attributeKey(path), value, 4 * outputLengthMax);
  }

  #put(key: Key, value: unknown, bytesMax: number): void {
    if (JSON.stringify(value) === undefined) throw new TypeError(`JSON cannot represent ${shown(value)}`);
    const command = putJson(key, value);
    if (command.value.length > bytesMax) throw new RangeError(`a value has more than ${bytesMax} bytes`);
    this.#add(command, command.value.length);
  }

  #add(command: SimpleCommand, bytes: number): void {
    this.#bytes += bytes;
    if (this.commands.push(command) > writesMax || this.#bytes > writeBytesMax)
      throw new RangeError(`an action may have ${writesMax} writes with ${writeBytesMax} bytes together`);
  }
}

/** Throws for a key that a loop or a handler may not write. */
export function keyOfText(text: string): Key {
  if (typeof text !== 'string') throw new TypeError(`a key must be a string, not ${shown(text)}`);
  if (text.startsWith(appKeyPrefix)) throw new TypeError(`keys that begin with ${appKeyPrefix} are reserved`);
  const key = keyOfBytes(bytesOfText(text));
  if (key.length > keyBytesMax) throw new RangeError(`a key has more than ${keyBytesMax} bytes`);
  return key;
}
