import { X509Certificate } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { clockProblem, dayOf, listOf } from './authorities.ts';
import { chainOf, keyHashIn, newCertificate } from './certificate.ts';
import type { KnownPeers, PeerKeys } from './keyFile.ts';
import { certificateCheckMs, certificateDaysBack, certificateRenewMs, obstacleKeptMs } from './limits.ts';
import { chainIn, descendsFrom } from './peerChain.ts';

const dayMs = 86_400_000;

/** Every certificate of a peer has this name, whatever its address is. */
export const peersName = 'peer.selfman';

/** The peers that may connect, according to the records of the system. */
export interface Admission extends KnownPeers {
  /** An expelled peer knows the authority's key, so the key alone no longer lets a peer join. */
  readonly isClosed: boolean;
}

/** The reasons for refusing a peer with a valid certificate. The refused peer gets the reason. */
export const refusals = {
  expelled: 'it was removed from this system',
  unknown: 'it is new, and its key of the system was replaced or is also on an expelled machine',
} as const;
export type Refusal = keyof typeof refusals;

const unknownAdvice =
  'the system admits no new peer with this key of --ca: the key was replaced, or an expelled machine has it too. ' +
  'Run selfman invite on a peer, and here the line that it prints';

interface Remote {
  /** The hash of its key. */
  readonly key: string;
  readonly chain: readonly X509Certificate[];
}

/**
 * The certificate with which a peer authenticates. The peer signs it itself, so it cannot expire while the peer is
 * down. It is renewed while the peer runs, and open connections keep the old one.
 */
export class PeerCredential {
  readonly #names: readonly string[];
  readonly #wallMs: () => number;
  readonly #renewal: NodeJS.Timeout;
  readonly #users = new Set<(options: SecureContextOptions) => void>();
  readonly #connected = new Map<TLSSocket, Remote>();
  #keys: PeerKeys;
  /** Undefined until the records have been read. */
  #admission: Admission | undefined;
  #obstacle: { readonly text: string; readonly atMs: number } | undefined;
  #madeMs = 0;
  #options: SecureContextOptions = {};
  #context: SecureContext | undefined;
  /** Called after the admission or the keys have changed, so that other processes of this peer can be updated. */
  onChange: (admission: Admission) => void = () => undefined;
  /** Called when a known peer reports that this one was expelled. */
  onExpelled: () => void = () => undefined;

  /** `names`: further host names and IP addresses, at which clients reach the peer. */
  constructor(keys: PeerKeys, names: readonly string[], wallMs: () => number = Date.now) {
    this.#keys = keys;
    this.#names = [peersName, ...names];
    this.#wallMs = wallMs;
    this.renew();

    this.#renewal = setInterval(() => {
      if (Math.abs(wallMs() - this.#madeMs) >= certificateRenewMs) this.renew();
    }, certificateCheckMs).unref();
  }

  get keys(): PeerKeys {
    return this.#keys;
  }

  /** Key, certificate and authorities for new connections. */
  get options(): SecureContextOptions {
    return this.#options;
  }

  /** The same, parsed once for all connections that this peer dials. */
  get context(): SecureContext {
    this.#context ??= createSecureContext(this.#options);
    return this.#context;
  }

  /** The TLS problem that keeps this peer from reaching others, with advice; undefined if none is known. */
  get obstacle(): string | undefined {
    const isRecent = performance.now() - (this.#obstacle?.atMs ?? Number.NEGATIVE_INFINITY) < obstacleKeptMs;
    return clockProblem(this.#wallMs()) ?? (isRecent ? this.#obstacle?.text : undefined);
  }

  /** Calls back now and after each renewal. */
  follow(use: (options: SecureContextOptions) => void): void {
    this.#users.add(use);
    use(this.#options);
  }

  /** Returns why the other side of a connection is not a peer of this system; undefined if it is one. */
  objection(socket: TLSSocket, side: 'accepted' | 'dialled' = 'accepted'): string | undefined {
    const chain = chainIn(socket);
    const [certificate] = chain;
    // An expired certificate may also be forged: only `authorized` is reliable.
    if (!socket.authorized || certificate === undefined) {
      const clock = this.#clockProblem(socket, certificate);
      if (clock !== undefined && side === 'dialled') this.#recordObstacle(`another peer is refused, because ${clock}`);
      return clock ?? `it did not prove that it belongs to this system (${String(socket.authorizationError)})`;
    }

    const remote = { key: keyHashIn(certificate).toString('hex'), chain };
    const refusal = this.#refusalOf(remote);
    if (refusal !== undefined) return refusals[refusal];

    // The authority may have been replaced while this peer was down. It still dials others, and learns that from them.
    const isUnsure = this.#admission === undefined && this.#keys.peers?.present.includes(remote.key) === false;
    if (isUnsure && side === 'accepted') return 'it is new, and this peer has not read the list of peers yet';

    this.#connected.set(socket, remote);
    socket.once('close', () => this.#connected.delete(socket));
    return undefined;
  }

  /** Called when a peer that this one dialled has refused it. */
  onRefused(socket: TLSSocket, refusal: Refusal): void {
    const by = this.#connected.get(socket)?.key;
    if (refusal === 'unknown') this.#recordObstacle(unknownAdvice);
    else if (by !== undefined && (this.#keys.peers?.present.includes(by) ?? true)) this.onExpelled();
  }

  /** Applies the records, and closes the connections of peers that they no longer admit. */
  update(keys: PeerKeys, admission: Admission): void {
    const isReplaced = keys.authority.key !== this.#keys.authority.key;
    if (!isReplaced && JSON.stringify(admission) === JSON.stringify(this.#admission)) return;

    this.#keys = keys;
    this.#admission = admission;
    if (isReplaced) this.renew();
    for (const [socket, remote] of this.#connected) if (this.#refusalOf(remote) !== undefined) socket.destroy();
    this.onChange(admission);
  }

  renew(): void {
    const { authority, key } = this.#keys;
    const authorities = listOf(this.#keys);
    this.#madeMs = this.#wallMs();

    // Newcomers check the certificate of the authority before they send anything.
    const cert = newCertificate(authority, key, this.#names, this.#madeMs) + chainOf(authorities, this.#madeMs);
    this.#options = { key, cert, ca: authorities.map(({ certificate }) => certificate), minVersion: 'TLSv1.3' };
    this.#context = undefined;
    for (const use of this.#users) use(this.#options);
  }

  close(): void {
    clearInterval(this.#renewal);
    this.#users.clear();
  }

  /** A known key is admitted with a certificate of any authority of the system. A new key needs the current one. */
  #refusalOf({ key, chain }: Remote): Refusal | undefined {
    const peers = this.#admission ?? this.#keys.peers;
    if (peers?.expelled.includes(key)) return 'expelled';
    if (peers?.present.includes(key)) return undefined;
    const isCurrent = descendsFrom(chain, new X509Certificate(this.#keys.authority.certificate));
    return isCurrent && !this.#admission?.isClosed ? undefined : 'unknown';
  }

  #recordObstacle(text: string): void {
    this.#obstacle = { text, atMs: performance.now() };
  }

  /**
   * Certificates are valid for more than a year in both directions, so an invalid date means that a clock is far off.
   */
  #clockProblem(socket: TLSSocket, certificate: X509Certificate | undefined): string | undefined {
    if (!/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(String(socket.authorizationError))) return undefined;
    const beginMs = Date.parse(certificate?.validFrom ?? '');
    // The other side may have closed the connection already.
    if (Number.isNaN(beginMs)) return undefined;
    const their = dayOf(beginMs + certificateDaysBack * dayMs);
    return `its clock says about ${their}, and this one ${dayOf(this.#wallMs())}: set the clock that is wrong`;
  }
}
