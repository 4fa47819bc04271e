import type { Socket } from 'node:net';
import { resolve } from 'node:path';
import { dial, type KeyPreamble } from '../../../foundation/network/index.ts';
import {
  answerKeyRequest,
  type KeyDecision,
  keyIn,
  type PeerKey,
  type PeerKeyRecord,
  plainAddress,
  requestKey,
} from '../../../foundation/security/index.ts';
import type { RealPlatform } from '../../../foundation/world/real/index.ts';
import { keyRequestersMax, peerKeyPollMs, peerKeyReadMsMax } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { Root } from '../core/root.ts';
import type { StartupStatus } from '../core/startupStatus.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { NetworkService } from '../network/index.ts';
import { HostRegistration } from './hostRegistration.ts';
import { PeerKeyCopy } from './peerKeyCopy.ts';
import { type Judgement, RequesterCheck } from './requesterCheck.ts';

/** The peer key as a start finds it in the folder. */
export interface StoredPeerKey {
  readonly key: PeerKey;
  readonly record: PeerKeyRecord | undefined;
}

/** The judgement of a peer that does not know yet which others run. */
const undecided: Judgement = { verdict: 'postponed', suspects: [] };

/** The parts of a peer that its key concerns. */
interface Parts {
  readonly options: CheckedOptions;
  readonly root: Root;
  readonly platform: RealPlatform;
  readonly network: NetworkService;
  readonly startupStatus: StartupStatus;
}

/** Keeps applications out of a system without TLS: serves proofs and requests, and gets the key when it is demanded. */
export class PeerKeyService {
  readonly registration: HostRegistration;
  readonly #parts: Parts;
  readonly #key: PeerKey;
  readonly #copy: PeerKeyCopy;
  readonly #systemId: () => string | undefined;
  readonly #check: RequesterCheck;
  /** By the addresses of the requests that are being answered. */
  readonly #decisions = new Map<string, Promise<KeyDecision | undefined>>();
  /** The addresses at which a request is open. */
  readonly #openRequests = new Set<string>();
  readonly #timer = setInterval(() => this.#tick(), peerKeyPollMs).unref();

  /** `systemId`: empty or undefined until this peer has joined a system. */
  constructor(parts: Parts, { key, record }: StoredPeerKey, systemId: () => string | undefined) {
    const { options, root, platform, network, startupStatus } = parts;
    const { identity, world } = platform;
    this.#parts = parts;
    this.#key = key;
    this.#systemId = systemId;

    const self = `${identity.name}#${identity.incarnation}`;
    this.#check = new RequesterCheck(self, key, network.peers);
    this.#copy = new PeerKeyCopy({
      records: root.records,
      key,
      log: world.log,
      folder: resolve(options.data),
      stored: record,
      isStoring: options.holds || options.hosts,
    });
    this.registration = new HostRegistration({
      self,
      peerAddress: platform.address,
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

  /** A requester that gets no reply asks again. */
  async #answer(tcp: Socket): Promise<void> {
    const address = tcp.remoteAddress && plainAddress(tcp.remoteAddress);
    const decision = address === undefined ? undefined : await this.#decide(address);

    if (decision === undefined) tcp.destroy();
    else answerKeyRequest(tcp, decision);
  }

  /** Requests from one address share a decision, because it may take a query to each host. */
  #decide(address: string): Promise<KeyDecision | undefined> | undefined {
    const known = this.#decisions.get(address);
    if (known !== undefined || this.#decisions.size >= keyRequestersMax) return known;

    const deciding = this.#judge(address).finally(() => this.#decisions.delete(address));
    this.#decisions.set(address, deciding);
    return deciding;
  }

  async #judge(address: string): Promise<KeyDecision | undefined> {
    // Without a majority the copy must do: the requester may be the member that is missing.
    if (this.#key.value !== undefined) await this.#refresh();

    const { view } = await this.#parts.root.state();
    const { record, folder } = this.#copy;
    const systemId = this.#systemId();
    if (record === undefined || !systemId) return undefined;

    const { verdict, suspects } = view === undefined ? undecided : await this.#check.judge(address, record.hosts, view);
    const folders = [folder, ...suspects.toReversed().map((host) => host.folder)];
    return { systemId, verdict, key: record.key, folders };
  }

  /** The peer at that address demands the key again at each dial, so a failure needs no retry here. */
  async #obtainFrom(address: string): Promise<void> {
    if (this.#openRequests.has(address)) return;
    this.#openRequests.add(address);

    // A member can read the key over its open connections.
    if (this.#key.value === undefined && this.#systemId()) await this.#refresh();
    if (this.#key.value === undefined) await this.#request(address);

    this.#openRequests.delete(address);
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
