/** Conversions between text and stored bytes. Bytes are strings with one character for each byte. */

/** Control characters except tabs and line feeds, and characters that change the direction of text. */
const unseen = /[^\P{Cc}\t\n]|[\ufeff\u202a-\u202e\u2066-\u2069]/u;

export function bytesOfText(text: string): string {
  return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');
}

function decoded(bytes: string, isCut = false): string | undefined {
  try {
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    return decoder.decode(
      Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)),
      { stream: isCut },
    );
  } catch {
    return undefined;
  }
}

/** Returns undefined unless the bytes are UTF-8 that a text field shows and returns unchanged. */
export function textOfBytes(bytes: string): string | undefined {
  const text = decoded(bytes);
  return text === undefined || unseen.test(text) ? undefined : text;
}

/** Drops the last bytes of a text if they are only a part of a character. */
export function wholeCharacters(start: string): string {
  const text = decoded(start, true);
  return text === undefined ? start : bytesOfText(text);
}

/** Writes all bytes but printable ASCII as `\xNN`, as the command line does. */
export function escaped(bytes: string): string {
  return bytes.replace(/[^ -~]|["\\]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

/** Returns the bytes of a text in which `\xNN` stands for a byte. */
export function unescaped(text: string): string {
  return bytesOfText(text).replace(/\\x([0-9a-f]{2})/gi, (_, digits: string) =>
    String.fromCharCode(Number.parseInt(digits, 16)),
  );
}

/** Like `escaped`, but the visible characters and the lines of a UTF-8 text stay readable. */
export function escapedText(bytes: string): string {
  const hidden = new RegExp(`${unseen.source}|\\\\`, 'gu');
  return decoded(bytes)?.replace(hidden, (one) => escaped(bytesOfText(one))) ?? escaped(bytes);
}

export function shown(bytes: string): string {
  return textOfBytes(bytes) ?? escapedText(bytes);
}

/** A key as one line that `unescaped` turns into the same bytes. Spaces that a page would hide are escaped. */
export function keyText(bytes: string): string {
  const text = textOfBytes(bytes);
  const line = text === undefined || /[\t\n]|\\x/i.test(text) ? escaped(bytes) : text;
  return line.replace(/^ | $|(?<= ) /g, '\\x20');
}
