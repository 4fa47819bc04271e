/** The parts of DER (ITU-T X.690) that a certificate needs. Each function returns a whole element. */

const tags = {
  boolean: 0x01,
  integer: 0x02,
  bitString: 0x03,
  octetString: 0x04,
  objectId: 0x06,
  utf8: 0x0c,
  utcTime: 0x17,
  generalizedTime: 0x18,
  sequence: 0x30,
  set: 0x31,
} as const;

export function element(tag: number, content: Uint8Array): Uint8Array {
  const { length } = content;
  const digits: number[] = [];
  for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) digits.unshift(rest % 256);
  const size = length < 128 ? [length] : [0x80 + digits.length, ...digits];
  return Buffer.concat([Uint8Array.of(tag, ...size), content]);
}

export function sequence(...parts: readonly Uint8Array[]): Uint8Array {
  return element(tags.sequence, Buffer.concat(parts));
}

export function set(...parts: readonly Uint8Array[]): Uint8Array {
  return element(tags.set, Buffer.concat(parts));
}

/** An element with a context-specific tag. `isWhole`: the content is an element itself. */
export function tagged(number: number, content: Uint8Array, isWhole: boolean): Uint8Array {
  return element((isWhole ? 0xa0 : 0x80) + number, content);
}

/** An unsigned integer of any length, big-endian. */
export function integer(bytes: Uint8Array): Uint8Array {
  return element(tags.integer, bytes[0]! >= 128 ? Uint8Array.of(0, ...bytes) : bytes);
}

export function boolean(isTrue: boolean): Uint8Array {
  return element(tags.boolean, Uint8Array.of(isTrue ? 255 : 0));
}

/** `unusedBits`: the number of low bits of the last byte that are padding. */
export function bitString(bytes: Uint8Array, unusedBits = 0): Uint8Array {
  return element(tags.bitString, Uint8Array.of(unusedBits, ...bytes));
}

export function octetString(bytes: Uint8Array): Uint8Array {
  return element(tags.octetString, bytes);
}

export function utf8(text: string): Uint8Array {
  return element(tags.utf8, Buffer.from(text));
}

/** An object identifier, such as `2.5.4.3`. */
export function objectId(text: string): Uint8Array {
  const [first = 0, second = 0, ...others] = text.split('.').map(Number);
  const bytes = [first * 40 + second];
  for (const number of others) {
    const septets = [number % 128];
    for (let rest = Math.floor(number / 128); rest > 0; rest = Math.floor(rest / 128))
      septets.unshift(128 + (rest % 128));
    bytes.push(...septets);
  }
  return element(tags.objectId, Uint8Array.from(bytes));
}

/** A time in whole seconds. From 2050 on the year has four digits (RFC 5280). */
export function time(atMs: number): Uint8Array {
  const text = `${new Date(atMs).toISOString().replace(/\.\d+/, '').replaceAll(/[-:T]/g, '')}`;
  const isLate = text >= '2050';
  return element(isLate ? tags.generalizedTime : tags.utcTime, Buffer.from(isLate ? text : text.slice(2)));
}
