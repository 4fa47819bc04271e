import { createDecipheriv, pbkdf2 } from 'node:crypto';
import { promisify } from 'node:util';

/** The offsets of fields in a handshake packet (draft-sharabayko-srt, 3.2.1). */
const at = { destination: 12, version: 16, flags: 20, type: 36, socketId: 40, cookie: 44, extensions: 64 };
const headerBytes = 16;
const handshakeWord = 0x8000_0000;
const shutdownWord = 0x8005_0000;
const listenerMagic = 0x4a17;
const datagramSocket = 2;
const keyExtension = 3;
const keyIterations = 2_048;
/** The initial value of the AES key wrap (RFC 3394). */
const wrapCheck = Buffer.alloc(8, 0xa6);

export const handshakeTypes = { induction: 1, conclusion: -1, wrongPassphrase: 1_010 } as const;

export interface Handshake {
  readonly packet: Buffer;
  readonly type: number;
  readonly socketId: number;
  readonly cookie: number;
}

export function handshakeIn(packet: Buffer): Handshake | undefined {
  if (packet.length < at.extensions || packet.readUInt32BE(0) !== handshakeWord) return undefined;

  const type = packet.readInt32BE(at.type);
  return { packet, type, socketId: packet.readInt32BE(at.socketId), cookie: packet.readInt32BE(at.cookie) };
}

export function isData(packet: Buffer): boolean {
  return packet.length > headerBytes && packet[0]! < 0x80;
}

/** Returns a listener's response. It is never larger than the request. */
export function responseTo({ packet, socketId }: Handshake, type: number, cookie: number): Buffer {
  const fields = { destination: socketId, version: 5, flags: listenerMagic, type, cookie };
  return withFields(packet.subarray(0, at.extensions), fields);
}

/** Returns the request with which this caller would have begun. */
export function inductionOf({ packet }: Handshake): Buffer {
  const fields = { destination: 0, version: 4, flags: datagramSocket, type: handshakeTypes.induction, cookie: 0 };
  return withFields(packet.subarray(0, at.extensions), fields);
}

export function shutdownOf({ socketId }: Handshake): Buffer {
  const packet = Buffer.alloc(headerBytes + 4);
  packet.writeUInt32BE(shutdownWord);
  return withFields(packet, { destination: socketId });
}

export function withFields(packet: Buffer, fields: Partial<typeof at>): Buffer {
  const copy = Buffer.from(packet);
  for (const [name, value] of Object.entries(fields)) copy.writeInt32BE(value, at[name as keyof typeof at]);
  return copy;
}

/** Whether the caller has wrapped its key with this passphrase. */
export async function hasPassphrase({ packet }: Handshake, passphrase: string): Promise<boolean> {
  // Key material has a header of 16 bytes, a salt of 16, and the wrapped keys.
  const material = keyMaterialIn(packet);
  const keyBytes = 4 * (material[15] ?? 0);
  const wrapped = material.subarray(32);
  if (![16, 24, 32].includes(keyBytes)) return false;
  if (![keyBytes, 2 * keyBytes].includes(wrapped.length - wrapCheck.length)) return false;

  const key = await promisify(pbkdf2)(passphrase, material.subarray(24, 32), keyIterations, keyBytes, 'sha1');
  const decipher = createDecipheriv(`id-aes${8 * keyBytes}-wrap`, key, wrapCheck);
  try {
    return decipher.update(wrapped).length > 0;
  } catch {
    // The integrity check has failed.
    return false;
  }
}

function keyMaterialIn(packet: Buffer): Buffer {
  for (let start = at.extensions; start + 4 <= packet.length;) {
    const end = start + 4 + 4 * packet.readUInt16BE(start + 2);
    if (packet.readUInt16BE(start) === keyExtension) return packet.subarray(start + 4, end);
    start = end;
  }

  return Buffer.alloc(0);
}
