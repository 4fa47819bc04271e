/** The few messages of FUSE that a single file needs. The layouts are those of `linux/fuse.h`, version 7.28. */
import { constants } from 'node:fs';
import type { Change, Range } from '../../../volume/index.ts';
import { deviceBytes, openRequestsMax, sectorBytes, transferBytesMax } from '../limits.ts';

export type FuseRequest = { readonly id: bigint } & (
  | { readonly kind: 'read'; readonly range: Range }
  | { readonly kind: 'write'; readonly change: Change }
  | { readonly kind: 'flush' }
  /** The reply never changes. */
  | { readonly kind: 'constant'; readonly reply: Buffer }
  | { readonly kind: 'refused'; readonly error: 'EINVAL' | 'ENOSYS' | 'EOPNOTSUPP' }
  /** The kernel expects no reply. */
  | { readonly kind: 'notice' }
);

export const opcodes = {
  forget: 2,
  getAttributes: 3,
  open: 14,
  read: 15,
  write: 16,
  statfs: 17,
  release: 18,
  fsync: 20,
  init: 26,
  interrupt: 36,
  batchForget: 42,
  fallocate: 43,
} as const;

const initFlags = { asyncRead: 1 << 0, bigWrites: 1 << 5, asyncDirectIo: 1 << 15, maxPages: 1 << 22 };
const openDirectIo = 1;
const fallocateModes = { punchHole: 0x02, zeroRange: 0x10 };

const requestHeaderBytes = 40;
const writeArgumentBytes = 40;
const replyHeaderBytes = 16;
const attributesValidSeconds = 2 ** 31;

export const fileMode = constants.S_IFREG | 0o600;
export const requestBytesMax = requestHeaderBytes + writeArgumentBytes + transferBytesMax;
export const noBytes: Buffer = Buffer.alloc(0);

const constantReplies: Readonly<Record<number, Buffer>> = {
  [opcodes.init]: structOf(64, {
    major: [0, 4, 7],
    minor: [4, 4, 28],
    flags: [12, 4, Object.values(initFlags).reduce((all, flag) => all | flag)],
    maxBackground: [16, 2, openRequestsMax],
    congestionThreshold: [18, 2, openRequestsMax],
    maxWrite: [20, 4, transferBytesMax],
    maxPages: [28, 2, transferBytesMax / sectorBytes],
  }),
  [opcodes.getAttributes]: structOf(104, {
    validSeconds: [0, 6, attributesValidSeconds],
    inode: [16, 6, 1],
    size: [24, 6, deviceBytes],
    mode: [76, 4, fileMode],
    links: [80, 4, 1],
    blockSize: [96, 4, sectorBytes],
  }),
  [opcodes.open]: structOf(16, { flags: [8, 4, openDirectIo] }),
  // The loop device takes its unit of discards from here.
  [opcodes.statfs]: structOf(80, { blockSize: [40, 4, sectorBytes], fragmentSize: [48, 4, sectorBytes] }),
  [opcodes.release]: noBytes,
};

/** The result refers to none of the given bytes. */
export function parseRequest(message: Buffer): FuseRequest {
  const opcode = message.readUInt32LE(4);
  const id = message.readBigUInt64LE(8);

  switch (opcode) {
    case opcodes.read:
    case opcodes.write:
    case opcodes.fallocate:
      return parseTransfer(id, opcode, message.subarray(requestHeaderBytes));
    case opcodes.fsync:
      return { id, kind: 'flush' };
    case opcodes.forget:
    case opcodes.batchForget:
    case opcodes.interrupt:
      return { id, kind: 'notice' };
    default: {
      const reply = constantReplies[opcode];
      return reply === undefined ? { id, kind: 'refused', error: 'ENOSYS' } : { id, kind: 'constant', reply };
    }
  }
}

function parseTransfer(id: bigint, opcode: number, body: Buffer): FuseRequest {
  const offset = Number(body.readBigUInt64LE(8));
  const length = opcode === opcodes.fallocate ? Number(body.readBigUInt64LE(16)) : body.readUInt32LE(16);
  if (offset % sectorBytes !== 0 || length % sectorBytes !== 0 || offset + length > deviceBytes)
    return { id, kind: 'refused', error: 'EINVAL' };

  if (opcode === opcodes.read) return { id, kind: 'read', range: { offset, length } };
  if (opcode === opcodes.write)
    return { id, kind: 'write', change: { offset, length, bytes: Buffer.from(body.subarray(writeArgumentBytes)) } };

  const leavesZeros = (body.readUInt32LE(24) & (fallocateModes.punchHole | fallocateModes.zeroRange)) !== 0;
  return leavesZeros ? { id, kind: 'write', change: { offset, length } } : { id, kind: 'refused', error: 'EOPNOTSUPP' };
}

/** `errno`: 0 after a success. */
export function replyHeader(id: bigint, errno: number, bodyBytes: number): Buffer {
  const header = Buffer.allocUnsafe(replyHeaderBytes);
  header.writeUInt32LE(replyHeaderBytes + bodyBytes, 0);
  header.writeInt32LE(-errno, 4);
  header.writeBigUInt64LE(id, 8);

  return header;
}

export function writtenReply(length: number): Buffer {
  return structOf(8, { size: [0, 4, length] });
}

/** All other fields are zero. */
function structOf(length: number, fields: Record<string, readonly [at: number, bytes: number, value: number]>): Buffer {
  const struct = Buffer.allocUnsafe(length).fill(0);
  for (const [at, bytes, value] of Object.values(fields)) struct.writeUIntLE(value, at, bytes);

  return struct;
}
