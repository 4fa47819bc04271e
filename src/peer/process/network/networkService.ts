import type { Socket } from 'node:net';
import type { PeerInfo, View } from '../../../foundation/membership/index.ts';
import { BusySender, type KeyPreamble, PeerNetwork, type PeerNetworkHost } from '../../../foundation/network/index.ts';
import type { Path, Paths } from '../../../foundation/network/protocol/index.ts';
import type { PeerCredential, PeerKey } from '../../../foundation/security/index.ts';
import type { RealPlatform } from '../../../foundation/world/real/index.ts';
import { hasStreams, type NetworkReport } from '../../../management/httpApi/index.ts';
import type { PeerState } from '../../index.ts';
import { linksMsMax } from '../core/limits.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import { networkReport } from './networkReport.ts';
import type { RunnerSockets } from './runnerSockets.ts';

export interface NetworkServiceInit {
  readonly platform: RealPlatform;
  readonly credential: PeerCredential | undefined;
  /** Missing in a system with TLS. */
  readonly peerKey: PeerKey | undefined;
  /** Missing if this peer runs no applications, or has no HTTP interface. */
  readonly runner: RunnerSockets | undefined;
  readonly serveHttp: ((stream: Socket) => void) | undefined;
}

/** Connects the streams between peers to the parts of this one: its port, its store, its runner and its HTTP interface. */
export class NetworkService {
  readonly peers: PeerNetwork;
  /** Takes the connections that prove the peer key, or ask for it. */
  onKeyPreamble = (_preamble: KeyPreamble, tcp: Socket): void => void tcp.destroy();
  /** Gets the number of other peers that have not left, after each change of the members. */
  onOthers = (_count: number): void => undefined;
  readonly #init: NetworkServiceInit;
  readonly #busySender: BusySender;
  /** By the id of a peer. A peer that has just restarted keeps its last version until it announces one. */
  #versions = new Map<string, string>();
  /** One peer for each name, including this one. */
  #members: readonly PeerInfo[] = [];
  #olderPeers: readonly string[] = [];
  /** The forwarded channels that have a stream for the store. */
  readonly #storeChannels = new Set<string>();
  /** The third peer of each path that the log has named. */
  readonly #loggedVia = new Map<string, string>();
  #update: NodeJS.Immediate | undefined;

  constructor(init: NetworkServiceInit) {
    const { platform, credential, peerKey, runner, serveHttp } = init;
    const { wire, busyPeers, world } = platform;
    this.#init = init;
    this.#busySender = new BusySender(busyPeers.turnCounter, ({ message }) =>
      world.log.note(
        'error',
        'network',
        () => `slow commands can cause elections until this peer restarts: ${message}`,
      ),
    );

    const host: PeerNetworkHost = {
      onKeyPreamble: (preamble, tcp) => this.onKeyPreamble(preamble, tcp),
      onStream: (service, connection) => {
        const accept = acceptors[service];
        if (accept === undefined) connection.tcp.destroy();
        else accept(connection);
      },
      onPaths: (paths) => this.#onPaths(paths),
      onLinkBroken: (peer) => {
        for (const { name, address } of this.#members) if (name === peer) wire.reconnect(address);
      },
      onBusy: (address, turn) => {
        busyPeers.onSignal(address, turn);
        wire.onBusySignal(address);
      },
      isUsedElsewhere: (channel) => runner?.usedChannels.has(channel) ?? false,
    };
    this.peers = new PeerNetwork(platform.identity.name, credential, host, peerKey);
    const acceptors = {
      runner: runner?.accept.bind(runner, 'runner'),
      volume: runner?.accept.bind(runner, 'volume'),
      http: serveHttp && this.peers.streams.acceptor(serveHttp),
      store: this.peers.streams.acceptor((stream) => wire.readFrom(stream)),
    };

    if (runner !== undefined) runner.network = this.peers;
    wire.onPreamble = (tcp) => void this.peers.accept(tcp);
    wire.onDown = (address) => {
      for (const member of this.#members) if (member.address === address) this.peers.demand(member.name);
    };
  }

  /** Of several changes in one turn only the last is applied. */
  follow(view: View, versions: PeerState['versions']): void {
    clearImmediate(this.#update);
    this.#update = setImmediate(() => this.#apply(view, versions));
  }

  /** Asks all running peers for the state of their links. */
  async report(): Promise<NetworkReport> {
    const { name: self } = this.#init.platform.identity;
    const surveyed = this.#members.map(async ({ name, address, status }) => {
      const isOlder = this.#olderPeers.includes(name);
      const links = name === self ? undefined : await withTimeLimit(this.peers.linksOf(name), linksMsMax);
      return { name, address, isOlder, isDead: status === 'dead', links };
    });
    const peers = await Promise.all(surveyed);
    return networkReport(peers.map((peer) => (peer.name === self ? { ...peer, links: this.peers.links } : peer)));
  }

  /** Closes all connections to other peers. New ones follow. */
  disconnect(): void {
    this.#init.platform.wire.disconnect();
    this.peers.disconnect();
  }

  close(): void {
    clearImmediate(this.#update);
    this.peers.close();
    this.#busySender.close();
  }

  #apply(view: View, versions: PeerState['versions']): void {
    const present = view.peers.filter(({ status }) => status !== 'left');
    // A dead peer may share its name with the one that has replaced it.
    const deadFirst = present.sort((a, b) => Number(b.status === 'dead') - Number(a.status === 'dead'));
    this.#members = [...new Map(deadFirst.map((peer) => [peer.name, peer])).values()];

    const versionOf = (peer: PeerInfo): string => {
      const { program, level } = versions.of(peer);
      return level > 0 ? program : (this.#versions.get(peer.id) ?? program);
    };
    this.#versions = new Map(this.#members.map((peer) => [peer.id, versionOf(peer)]));

    const others = this.#members.filter(({ name }) => name !== this.#init.platform.identity.name);
    this.onOthers(others.length);

    const isOlder = ({ id }: PeerInfo): boolean => !hasStreams(this.#versions.get(id));
    this.#olderPeers = others.filter((peer) => peer.status !== 'dead' && isOlder(peer)).map(({ name }) => name);
    this.peers.follow(
      view.systemId,
      others.map((peer) => ({ ...peer, isDialled: peer.status !== 'dead' && !isOlder(peer) })),
    );
  }

  #planSignals(): void {
    const { identity, wire } = this.#init.platform;
    const self = this.#members.find(({ name }) => name === identity.name);
    if (self === undefined) return;

    this.#busySender.follow(this.peers.planSignals(self.generation, (address) => wire.isInUse(address)));
  }

  #onPaths(paths: Paths): void {
    this.#init.runner?.follow({ kind: 'paths', paths, olderPeers: this.#olderPeers });
    this.#planSignals();

    for (const path of paths.best.filter(({ state }) => state === 'responsive')) {
      this.#logChange(path);
      if (path.kind === 'forwarded' && !this.#storeChannels.has(path.channel)) this.#forwardStore(path);
    }
  }

  /** Sends the frames of the store through the third peer too. After a failure the next tick tries again. */
  #forwardStore({ channel, peer, address }: Path): void {
    const onEnd = (): boolean => this.#storeChannels.delete(channel);
    this.#storeChannels.add(channel);

    this.peers
      .open(peer, 'store', { isResumable: true })
      .then((stream) => this.#init.platform.wire.sendOver(address, stream.once('close', onEnd)), onEnd);
  }

  #logChange({ peer, via }: Path): void {
    if (via === this.#loggedVia.get(peer)) return;

    const { log } = this.#init.platform.world;
    if (via === undefined) {
      this.#loggedVia.delete(peer);
      log.note('info', 'network', () => `the link to ${peer} works again`);
    } else {
      this.#loggedVia.set(peer, via);
      log.note('warn', 'network', () => `traffic to ${peer} goes through ${via}. selfman network shows why`);
    }
  }
}
