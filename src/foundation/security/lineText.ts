import { createHash } from 'node:crypto';

/** Omits letters that resemble digits or each other. */
const alphabet = '0123456789abcdefghjkmnpqrstvwxyz';
const checkLength = 3;

/** Encodes bytes in base32, with a checksum that also covers the rest of the line. */
export function checkedText(bytes: Uint8Array, rest: string): string {
  const body = encode(bytes);
  return body + checkOf(body + rest);
}

/** Decodes such a text; undefined if it is incomplete or the checksum does not match. */
export function checked(text: string, byteCount: number, rest: string): Uint8Array | undefined {
  const bodyLength = Math.ceil((byteCount * 8) / 5);
  const body = text.slice(0, bodyLength);
  return text === body + checkOf(body + rest) && body.length === bodyLength ? decode(body) : undefined;
}

function encode(bytes: Uint8Array): string {
  const bits = [...bytes].map((byte) => byte.toString(2).padStart(8, '0')).join('');
  return (bits.match(/.{1,5}/g) ?? []).map((five) => alphabet[Number.parseInt(five.padEnd(5, '0'), 2)]).join('');
}

function decode(text: string): Buffer {
  const bits = [...text].map((letter) => alphabet.indexOf(letter).toString(2).padStart(5, '0')).join('');
  return Buffer.from((bits.match(/.{8}/g) ?? []).map((byte) => Number.parseInt(byte, 2)));
}

function checkOf(body: string): string {
  return encode(createHash('sha256').update(body).digest()).slice(0, checkLength);
}
