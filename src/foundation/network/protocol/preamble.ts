/** The first bytes of each preamble. They are neither TLS nor the length of a valid frame of the store. */
export const preambleStart = 'SELFMAN/1 ';

/** The reply to frames of the store on a connection that has not proved the peer key. */
export const keyDemand: string = `${preambleStart}key required\n`;

const services = ['runner', 'http', 'store', 'volume'] as const;

/** The part of a peer at which a stream ends. */
export type Service = (typeof services)[number];

/**
 * The first line of a connection to the peer port. It is not encrypted, because it decides which process does the TLS
 * handshake.
 */
export type Preamble =
  | { readonly kind: 'channel' }
  /** `channel`: the id of the channel that monitors the path of this stream. */
  | { readonly kind: 'stream'; readonly service: Service; readonly channel: string }
  /** The connection was agreed on over a channel: it is dialled back, or is to be forwarded. */
  | { readonly kind: 'ticket'; readonly ticket: string }
  /** Further lines of this kind follow, and none is answered. */
  | { readonly kind: 'busy'; readonly signal: string }
  /** Begins the proof of the peer key to the peer with one of these addresses. Frames or another preamble follow. */
  | { readonly kind: 'proof'; readonly nonce: string; readonly targets: readonly string[] }
  /** Asks for the peer key. */
  | { readonly kind: 'key' };

/** Returns the line without its line feed. */
export function formatPreamble(preamble: Preamble): string {
  switch (preamble.kind) {
    case 'channel':
      return `${preambleStart}channel`;
    case 'stream':
      return `${preambleStart}stream ${preamble.channel} ${preamble.service}`;
    case 'ticket':
      return `${preambleStart}ticket ${preamble.ticket}`;
    case 'busy':
      return `${preambleStart}busy ${preamble.signal}`;
    case 'proof':
      return `${preambleStart}proof ${preamble.nonce} ${preamble.targets.join(' ')}`;
    case 'key':
      return `${preambleStart}key`;
  }
}

/** Returns undefined for any line that `formatPreamble` does not write. */
export function parsePreamble(line: string): Preamble | undefined {
  if (!line.startsWith(preambleStart)) return undefined;

  const words = line.slice(preambleStart.length).split(' ');
  const [kind, token = '', name] = words;
  if ((kind === 'channel' || kind === 'key') && words.length === 1) return { kind };
  if (!/^[0-9a-f]+$/.test(token)) return undefined;
  if (kind === 'ticket' && words.length === 2) return { kind, ticket: token };
  if (kind === 'busy' && words.length === 2) return { kind, signal: token };
  if (kind === 'proof' && words.length > 2) return { kind, nonce: token, targets: words.slice(2) };

  const service = services.find((one) => one === name);
  return kind === 'stream' && words.length === 3 && service ? { kind, service, channel: token } : undefined;
}
