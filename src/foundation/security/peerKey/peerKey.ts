import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import { formatAddress, must } from '../../base/index.ts';
import { formatPreamble, type Preamble } from '../../network/protocol/index.ts';
import { handshakeMsMax, nonceBytes, peerKeyBytes, proofLineBytesMax } from '../limits.ts';
import { readLine } from '../lineSocket.ts';
import { plainAddress } from './machineAddresses.ts';
import { peerKeyFileName } from './peerKeyFile.ts';

export type ProofOffer = Extract<Preamble, { readonly kind: 'proof' }>;

/** The replies of a peer that is not the target of a proof, and of one with another key. */
const elsewhere = 'elsewhere';
const otherKey = 'mismatch';

export function newPeerKey(): string {
  return randomBytes(peerKeyBytes).toString('hex');
}

/**
 * The key by which peers without TLS tell each other from applications. Both ends of a connection prove that they have
 * it, and neither sends it:
 *
 *     dialler   SELFMAN/1 proof NONCE TARGETS
 *     acceptor  NONCE
 *     dialler   MAC
 *     acceptor  MAC ADDRESS_OF_THE_DIALLER
 */
export class PeerKey {
  /** Undefined until the system runs its first application. Until then a connection needs no proof. */
  value: string | undefined;
  /** The reason why this peer does not get the key, or cannot prove it; undefined if there is none. */
  obstacle: string | undefined;
  /** The peer at this address has refused a connection without a proof. */
  onDemand: (address: string) => void = () => undefined;
  readonly #proven = new WeakSet<Socket>();

  constructor(value: string | undefined) {
    this.value = value;
  }

  /** KEY-1: whether an accepted connection may carry frames of the store or a channel. */
  admits(socket: Socket): boolean {
    return this.value === undefined || this.#proven.has(socket);
  }

  /**
   * Authenticates a dialled connection, and returns the IP address from which the other peer sees it come. `targets`:
   * the addresses of that peer. On a failure it closes the connection and rejects. `onObjection` gets a reason that a
   * retry will not remove.
   */
  async prove(socket: Socket, targets: readonly string[], onObjection?: (reason: string) => void): Promise<string> {
    const fail = (reason = 'it has not answered the proof of the peer key'): never => {
      socket.destroy(new Error(reason));
      throw new Error(reason);
    };
    const object = (reason: string): never => {
      this.obstacle = `${targets[0]} does not admit this peer: ${reason}`;
      onObjection?.(reason);
      return fail(reason);
    };

    const offer = { kind: 'proof', nonce: newNonce(), targets } as const;
    const [nonce, address] = (await exchange(socket, formatPreamble(offer))) ?? fail();
    if (nonce === elsewhere) object(`its own address is ${address}. Use that one`);

    const [mac, seenAs = ''] = (await exchange(socket, this.#mac('dialler', offer, nonce))) ?? fail();
    if (!isSame(mac, this.#mac('acceptor', offer, nonce, seenAs)))
      object(`its ${peerKeyFileName} differs, so it belongs to another system. To join that one, use an empty folder`);

    this.obstacle = undefined;
    return seenAs;
  }

  /** Answers an offer. `ownAddress`: the advertised one. On a failure it closes the connection and returns false. */
  async check(socket: Socket, offer: ProofOffer, ownAddress: string): Promise<boolean> {
    // KEY-2: a program that listens at the port of a stopped peer cannot pass a proof on to another one.
    const reachedAt = endpointOf(socket.localAddress, socket.localPort);
    const isTarget = offer.targets.some((target) => target === ownAddress || target === reachedAt);
    if (!isTarget) return refuse(socket, `${elsewhere} ${ownAddress}`);

    const nonce = newNonce();
    const [mac] = (await exchange(socket, nonce)) ?? [];
    if (mac === undefined) return refuse(socket);
    if (!isSame(mac, this.#mac('dialler', offer, nonce))) return refuse(socket, otherKey);

    const seenAs = plainAddress(socket.remoteAddress ?? '');
    this.#proven.add(socket);
    socket.write(`${this.#mac('acceptor', offer, nonce, seenAs)} ${seenAs}\n`);
    return true;
  }

  #mac(role: 'dialler' | 'acceptor', offer: ProofOffer, ...words: readonly string[]): string {
    const key = must(this.value, 'only a peer with the key takes part in a proof');
    const transcript = JSON.stringify([role, offer.nonce, offer.targets, ...words]);

    return createHmac('sha256', key).update(transcript).digest('hex');
  }
}

/** Returns the names of a peer that was dialled directly: its address as given, and as resolved. */
export function targetsOf(address: string, socket: Socket): readonly string[] {
  return [address, endpointOf(socket.remoteAddress, socket.remotePort)];
}

function endpointOf(host = '', port = 0): string {
  return formatAddress({ host: plainAddress(host), port });
}

/** Sends a line, and returns the words of the reply; undefined if none comes. */
async function exchange(socket: Socket, line: string): Promise<readonly [string, ...string[]] | undefined> {
  socket.write(`${line}\n`);

  const reply = await readLine(socket.resume(), proofLineBytesMax, handshakeMsMax);
  return reply?.split(' ') as [string, ...string[]] | undefined;
}

function refuse(socket: Socket, reply?: string): false {
  if (reply === undefined) socket.destroy();
  else socket.end(`${reply}\n`, () => socket.destroy());

  return false;
}

function newNonce(): string {
  return randomBytes(nonceBytes).toString('hex');
}

function isSame(given: string, expected: string): boolean {
  const bytes = Buffer.from(given);
  return bytes.length === expected.length && timingSafeEqual(bytes, Buffer.from(expected));
}
