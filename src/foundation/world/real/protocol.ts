/**
 * The probe that a peer sends to its contacts when it cannot join, to detect a contact that is a peer's Redis address.
 */
export const redisProbe = 'PING\r\n';

/** Recognizes the protocol of bytes that are not a frame of a peer, by their beginning. */
export function protocolOf(bytes: Uint8Array): 'HTTP' | 'the Redis protocol' | undefined {
  const begin = Buffer.from(bytes.subarray(0, 8)).toString('latin1');
  if (/^(HTTP\/|GET |HEAD |POST |PUT )/.test(begin)) return 'HTTP';
  return /^(-[A-Z]+ |\*\d+\r|PING\r)/.test(begin) ? 'the Redis protocol' : undefined;
}

/** The error that a client of another protocol gets at the port for peers. */
export function wrongPortReply(protocol: NonNullable<ReturnType<typeof protocolOf>>): string {
  return protocol === 'HTTP'
    ? 'HTTP/1.1 400 Bad Request\r\ncontent-type: text/plain\r\nconnection: close\r\n\r\nThis port is for other peers. Use the --http address of this peer.\n'
    : '-ERR this port is for other peers: use the --redis address of this peer\r\n';
}
