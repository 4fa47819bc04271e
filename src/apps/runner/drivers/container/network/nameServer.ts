import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { connect, isIP, isIPv6, type Socket } from 'node:net';
import { attempt } from '../../../../../foundation/base/index.ts';
import { joinStreams } from '../../../../../foundation/network/index.ts';
import { connectDatagrams, DatagramStream, familyOf, listOfNetworks } from '../../../links/index.ts';
import { nameConnectionMsMax, openQueriesMax, upstreamQueryMsMax } from '../limits.ts';
import { linkLocalNetwork, nameServerPort, ownNetwork } from './addresses.ts';
import { localAnswerTo, queryIn, reply } from './nameAnswers.ts';

/** The names that one container may look up. */
export interface NameScope {
  readonly names: ReadonlyMap<string, string>;
  /** Otherwise a query could carry data out. */
  readonly reachesOutside: boolean;
  /** Its key `dns`. */
  readonly servers: readonly string[];
}

type Protocol = 'tcp' | 'udp';

/** The C library uses no more name servers either. */
const upstreamsMax = 3;
/** CONT-2: the runner asks from the machine, so a container cannot choose a server that it could not reach itself. */
const closedNetworks = listOfNetworks([
  '0.0.0.0/8',
  '127.0.0.0/8',
  linkLocalNetwork,
  ownNetwork,
  '::/127',
  'fe80::/10',
]);
/** A failure and a refusal, after which another server is asked. */
const unhelpfulCodes = [2, 5];

/** Answers the DNS queries of containers for their services, and passes others to the name servers of the machine. */
export class NameServer {
  readonly #scopeOf: (address: string) => NameScope | undefined;
  /** By the address of a container. */
  readonly #openQueries = new Map<string, number>();

  constructor(scopeOf: (address: string) => NameScope | undefined) {
    this.#scopeOf = scopeOf;
  }

  serveUdp(socket: UdpSocket): void {
    socket.on('error', () => undefined);
    socket.on('message', (message, { address, port }) => {
      void this.#answer(message, address, 'udp', (answer) => socket.send(answer, port, address));
    });
  }

  acceptTcp(client: Socket): void {
    const { remoteAddress = '' } = client;
    const messages: DatagramStream = new DatagramStream((message) => {
      void this.#answer(message, remoteAddress, 'tcp', (answer) => messages.receive(answer));
    });

    client.setTimeout(nameConnectionMsMax, () => client.destroy());
    joinStreams(client, messages);
  }

  async #answer(message: Buffer, address: string, protocol: Protocol, send: (answer: Buffer) => void): Promise<void> {
    const scope = this.#scopeOf(address);
    const query = queryIn(message);
    if (scope === undefined || query === undefined) return;

    const local = localAnswerTo(query, scope.names);
    if (local !== undefined) return send(local);
    if (!scope.reachesOutside) return send(reply(query, 'unknownName'));

    const answer = this.#count(address, 1) > openQueriesMax ? undefined : await askUpstreams(message, protocol, scope);
    this.#count(address, -1);
    send(answer ?? reply(query, 'failure'));
  }

  #count(address: string, change: number): number {
    const count = (this.#openQueries.get(address) ?? 0) + change;
    if (count === 0) this.#openQueries.delete(address);
    else this.#openQueries.set(address, count);

    return count;
  }
}

/** The settings are read each time, because DHCP and VPNs change them. */
export function upstreamsFor(chosen: readonly string[]): readonly string[] {
  const allowed = chosen.filter((server) => !closedNetworks.check(server, familyOf(server)));
  if (allowed.length > 0) return allowed;

  const settings = attempt(() => readFileSync('/etc/resolv.conf', 'utf8')) ?? '';
  const servers = [...settings.matchAll(/^nameserver\s+(\S+)/gm)].map(([, server]) => server!).filter(isIP);
  return servers.length > 0 ? servers : ['127.0.0.1'];
}

async function askUpstreams(message: Buffer, protocol: Protocol, { servers }: NameScope): Promise<Buffer | undefined> {
  for (const server of upstreamsFor(servers).slice(0, upstreamsMax)) {
    const answer = await ask(server, message, protocol);
    if (answer !== undefined && !unhelpfulCodes.includes((answer[3] ?? 0) & 0x0f)) return answer;
  }

  return undefined;
}

async function ask(server: string, message: Buffer, protocol: Protocol): Promise<Buffer | undefined> {
  const link =
    protocol === 'tcp'
      ? connect(nameServerPort, server)
      : await connectDatagrams(createSocket(isIPv6(server) ? 'udp6' : 'udp4'), server, nameServerPort);
  if (link === undefined) return undefined;

  const timeout = setTimeout(() => link.destroy(), upstreamQueryMsMax);
  const answer = await new Promise<Buffer | undefined>((resolve) => {
    const messages = new DatagramStream(resolve);
    link.once('close', () => resolve(undefined));

    joinStreams(link, messages);
    messages.receive(message);
  });

  clearTimeout(timeout);
  link.destroy();
  return answer;
}
