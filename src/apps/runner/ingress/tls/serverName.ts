/** The name that a client asks for in the first message of TLS (RFC 8446, 4.1.2; RFC 6066, 3). */
import type { Socket } from 'node:net';
import { attempt } from '../../../../foundation/base/index.ts';

const recordHeadBytes = 5;
/** The type and the length of the message, the version, and the random value. */
const helloHeadBytes = 4 + 2 + 32;
/** The sizes of the lengths before the session, the ciphers and the compressions. */
const skippedLengths = [1, 2, 1];
const serverNameExtension = 0;

/** Waits for the first record of a paused connection, and leaves it unread. A record has at most 64 KiB. */
export function readServerName(tcp: Socket, timeoutMs: number, done: (name: string | undefined) => void): void {
  const timeout = setTimeout(() => tcp.destroy(), timeoutMs).unref();
  let read = Buffer.alloc(0);

  const onData = (chunk: Buffer): void => {
    read = Buffer.concat([read, chunk]);
    if (read.length < recordHeadBytes || read.length < recordHeadBytes + read.readUInt16BE(3)) return;

    clearTimeout(timeout);
    tcp.off('data', onData).pause().unshift(read);
    done(serverNameIn(read));
  };

  tcp.on('data', onData).resume();
}

/** Returns undefined if the record has none, or is invalid. */
export function serverNameIn(record: Buffer): string | undefined {
  // A read beyond the end throws.
  return attempt(() => {
    let at = recordHeadBytes + helloHeadBytes;
    for (const size of skippedLengths) at += size + record.readUIntBE(at, size);

    // Each extension has a type and a length.
    at += 2;
    while (record.readUInt16BE(at) !== serverNameExtension) at += 4 + record.readUInt16BE(at + 2);

    // After those come the length of the list, and the type and the length of its one name.
    return record.toString('latin1', at + 9, at + 9 + record.readUInt16BE(at + 7));
  });
}
