import { bytesOfKey, bytesOfText, type Key, keyOfBytes, textOfBytes } from '../../../foundation/base/index.ts';

/** Control characters, invisible characters, and white space at the ends, which gets lost when a text is copied. */
const unseen = /[\p{C}\p{Zl}\p{Zp}]|^\s|\s$/u;
/** A shell does not change any other characters in double quotes. */
const unsafe = /[^ -~]|["\\$`!]/g;

/**
 * A key as text that commands accept. If it is not plain text, it is in quotes with hexadecimal escapes, as `selfman
 * redis` shows it: `"\x02user\x00"`.
 */
export function textOfKey(key: Key): string {
  const text = textOfBytes(bytesOfKey(key));
  if (!unseen.test(text) && keyOfText(text) === key) return text;
  return `"${key.replace(unsafe, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;
}

/** Parses a key that is plain text or the result of `textOfKey`, also if a shell has removed the quotes. */
export function keyOfText(text: string): Key {
  const bare = /^"(.*)"$/s.exec(text)?.[1] ?? text;
  const key = keyOfBytes(bytesOfText(bare));
  return key.replace(/\\x([0-9a-f]{2})/gi, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 16)));
}
