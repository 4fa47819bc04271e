import type { Socket } from 'node:net';
import { resolve } from 'node:path';
import { dial, type KeyPreamble } from '../../../network/index.ts';
import {
  answerKeyRequest,
  hostsAt,
  KeyDistribution,
  keyIn,
  type PeerKey,
  type PeerKeyRecord,
  plainAddress,
  requestKey,
} from '../../../security/index.ts';
import { peerKeyPollMs, peerKeyReadMsMax } from '../limits.ts';
import type { PeerParts } from '../startup/assembly.ts';
import { withTimeLimit } from '../timeLimit.ts';
import { HostRegistration, isRunning } from './hostRegistration.ts';
import { PeerKeyCopy } from './peerKeyCopy.ts';

/** The peer key as a start finds it in the folder. */
export interface StoredPeerKey {
  readonly key: PeerKey;
  readonly record: PeerKeyRecord | undefined;
}

type Parts = Pick<PeerParts, 'options' | 'root' | 'platform' | 'network' | 'startupStatus'>;

/** Keeps applications out of a system without TLS: serves proofs and requests, and gets the key when it is demanded. */
export class PeerKeyService {
  readonly registration: HostRegistration;
  readonly #parts: Parts;
  readonly #key: PeerKey;
  readonly #copy: PeerKeyCopy;
  readonly #systemId: () => string | undefined;
  readonly #distribution = new KeyDistribution();
  /** The addresses at which a request is open. */
  readonly #asked = new Set<string>();
  readonly #timer = setInterval(() => this.#tick(), peerKeyPollMs).unref();

  /** `systemId`: empty or undefined until this peer has joined a system. */
  constructor(parts: Parts, { key, record }: StoredPeerKey, systemId: () => string | undefined) {
    const { options, root, platform, network, startupStatus } = parts;
    const { identity, world } = platform;
    this.#parts = parts;
    this.#key = key;
    this.#systemId = systemId;

    this.#copy = new PeerKeyCopy({
      records: root.records,
      key,
      log: world.log,
      folder: resolve(options.data),
      stored: record,
      isStoring: options.holds || options.hosts,
    });
    this.registration = new HostRegistration({
      self: `${identity.name}#${identity.incarnation}`,
      root,
      key,
      copy: this.#copy,
      folderLevel: () => platform.folder.format - 1,
    });

    key.onDemand = (address) => void this.#obtainFrom(address);
    network.onKeyPreamble = (preamble, tcp) => void this.#accept(preamble, tcp);
    void startupStatus.joined.then(() => this.#tick());
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#copy.close();
  }

  #tick(): void {
    if (this.registration.isWanted) void this.registration.request();
    else void this.#copy.refresh();
  }

  #refresh(): Promise<unknown> {
    return withTimeLimit(this.#copy.refresh(), peerKeyReadMsMax);
  }

  async #accept(preamble: KeyPreamble, tcp: Socket): Promise<void> {
    if (preamble.kind === 'key') return this.#answer(tcp);

    // The first host of applications may just have made the key.
    if (this.#key.value === undefined) await this.#refresh();

    const { wire } = this.#parts.platform;
    if (this.#key.value === undefined) tcp.destroy();
    else if (await this.#key.check(tcp, preamble, wire.address)) wire.meet(tcp);
  }

  async #answer(tcp: Socket): Promise<void> {
    const address = tcp.remoteAddress && plainAddress(tcp.remoteAddress);

    // Without a majority the copy must do: the requester may be the member that is missing.
    if (this.#key.value !== undefined) await this.#refresh();
    const { view } = await this.#parts.root.state();
    const { record, folder } = this.#copy;
    const systemId = this.#systemId();
    if (address === undefined || record === undefined || !systemId) {
      tcp.destroy();
      return;
    }

    const mayRun = (host: string): boolean => view?.peers.some((peer) => peer.id === host && isRunning(peer)) ?? true;
    const verdict = this.#distribution.judge(address, record.hosts, mayRun, performance.now());

    const newestFirst = hostsAt(address, record.hosts).toReversed();
    const folders = [folder, ...newestFirst.map((host) => host.folder)];
    answerKeyRequest(tcp, { systemId, verdict, key: record.key, folders });
  }

  /** The peer at that address demands the key again at each dial, so a failure needs no retry here. */
  async #obtainFrom(address: string): Promise<void> {
    if (this.#asked.has(address)) return;
    this.#asked.add(address);

    // A member can read the key over its open connections.
    if (this.#key.value === undefined && this.#systemId()) await this.#refresh();
    if (this.#key.value === undefined) await this.#request(address);

    this.#asked.delete(address);
  }

  async #request(address: string): Promise<void> {
    const reply = await dial(address).then(requestKey, () => undefined);
    const systemId = this.#systemId();

    // KEY-4: a key is never replaced, and that of another system is never taken.
    if (reply === undefined || this.#key.value !== undefined || (systemId && reply.systemId !== systemId)) return;

    const found = keyIn(reply, this.#copy.folder);
    this.#key.obstacle = found.ok ? undefined : `${address} does not admit this peer: ${found.error}`;
    if (!found.ok) return;

    this.#key.value = found.value;
    // No connection has been checked so far, and an application may have made one.
    this.#parts.network.disconnect();
  }
}
