import { execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { root } from './checkout.ts';
import { closeFirewall, installFirewall } from './firewall.ts';
import { killProcessesIn } from './namespaceProcesses.ts';
import { configure } from './namespaceShell.ts';
import { connectThroughNat, routerTypes } from './natRouter.ts';

const { Namespaces } = await import(join(root, 'bench/namespaces/network.mjs'));
const hubNumber = 254;

export interface Layout {
  /** The number of machines, 3 by default. Their names are a, b, c and so on. */
  readonly machines?: number;
  /** Machines behind an IPv4 router of their own, with its private network: `{ c: '192.168.1' }`. */
  readonly nat?: Readonly<Record<string, string>>;
  /** The machines have no IPv4 address except on loopback. */
  readonly isIpv6?: boolean;
  /** The firewalls are open until `closeFirewalls`. */
  readonly isOpen?: boolean;
}

/** The properties of one direction of a link. */
export interface Shape {
  readonly delayMs?: number;
  /** The share of lost packets, from 0 to 1. */
  readonly loss?: number;
  /** 1,000 by default. */
  readonly megabitsPerSecond?: number;
}

/** The place of a machine in the network. */
export interface Site {
  readonly name: string;
  readonly namespace: string;
  readonly address: string;
  /** The source address that other machines see. */
  readonly publicAddress: string;
  /** The namespace of its clients. Behind NAT they are in the private network. */
  readonly clientNamespace: string;
}

/**
 * The network of a test bed. All packets between machines are routed through the hub, a namespace without an outside
 * route. The hub cuts, shapes and counts them, and the clients run in it.
 */
export class Network {
  readonly #prefix = `bed${randomBytes(3).toString('hex')}-`;
  /** The name of the hub's namespace, and of its bridge. */
  readonly hub = `${this.#prefix}0`;
  readonly sites: Site[] = [];
  readonly #namespaces: InstanceType<typeof Namespaces>;
  readonly #isIpv6: boolean;
  #shapedLinks = 0;

  constructor({ machines = 3, nat = {}, isIpv6 = false, isOpen = false }: Layout) {
    this.#isIpv6 = isIpv6;
    this.#namespaces = new Namespaces(machines, { prefix: this.#prefix, nets: ['203.0.113'], isApart: true });
    this.#configureHub();

    for (let number = 1; number <= machines; number++) {
      const name = String.fromCharCode(0x60 + number);
      this.sites.push(this.#addSite(name, number, nat[name]));
    }

    for (const { from, to } of this.links) {
      configure(this.hub, [
        `nft add counter inet hub ${from}_${to}`,
        `nft add rule inet hub delivered oifname ${this.hub} ${this.#match(from, to)} counter name ${from}_${to}`,
      ]);
    }

    if (!isOpen) this.closeFirewalls();
  }

  /** The address at which machines reach servers in the hub. */
  get hubAddress(): string {
    return this.#addressAt(hubNumber);
  }

  /** Each direction of each pair of machines. */
  get links(): { from: string; to: string }[] {
    const names = this.sites.map(({ name }) => name);

    return names.flatMap((from) => names.filter((to) => to !== from).map((to) => ({ from, to })));
  }

  closeFirewalls(): void {
    for (const { namespace } of this.sites) closeFirewall(namespace);
  }

  /** Drops all packets from one machine to another, or those that match an expression of nftables. */
  cutOneWay(from: string, to: string, packets = ''): void {
    configure(this.hub, [`nft add rule inet hub cuts ${this.#match(from, to)} ${packets} drop`]);
  }

  cut(one: string, other: string): void {
    this.cutOneWay(one, other);
    this.cutOneWay(other, one);
  }

  /** Ends all cuts. */
  heal(): void {
    configure(this.hub, ['nft flush chain inet hub cuts']);
  }

  /** Returns the bytes of all packets that one machine has delivered to another. */
  sentBytes(from: string, to: string): number {
    const counter = configure(this.hub, [`nft list counter inet hub ${from}_${to}`]);

    return Number(/bytes (\d+)/.exec(counter)![1]);
  }

  /** Shapes one direction of a link, also for established connections. It replaces an earlier shape. */
  async shape(from: string, to: string, { delayMs = 0, loss = 0, megabitsPerSecond = 1_000 }: Shape): Promise<void> {
    this.#shapedLinks++;
    const table = 1_000 + this.#shapedLinks;
    const device = `shaper${table}`;

    const words = [join(root, 'test/testBed/linkShaper.py'), device, delayMs, loss, megabitsPerSecond].map(String);
    const shaper = spawn('ip', ['netns', 'exec', this.hub, '/usr/bin/python3', ...words]);
    shaper.stderr.on('data', (chunk) => process.stderr.write(chunk));
    await once(shaper.stdout, 'readable');

    const addresses = `from ${this.#publicAddressOf(from)} to ${this.#publicAddressOf(to)}`;
    configure(this.hub, [
      `ip link set ${device} txqueuelen 2000 up`,
      `${this.#ip} route add default dev ${device} table ${table}`,
      `${this.#ip} rule add ${addresses} iif ${this.hub} table ${table}`,
    ]);
  }

  async shapeAll(shape: Shape): Promise<void> {
    for (const { from, to } of this.links) await this.shape(from, to, shape);
  }

  /** Ends all processes in the network, and removes it. */
  async remove(): Promise<void> {
    const namespaces = new Set(this.sites.flatMap((site) => [site.namespace, site.clientNamespace, this.hub]));
    await Promise.all([...namespaces].map(killProcessesIn));

    for (const { namespace, address, publicAddress } of this.sites) {
      if (address !== publicAddress) execFileSync('ip', ['netns', 'delete', namespace]);
    }
    this.#namespaces.remove();
  }

  get #ip(): string {
    return this.#isIpv6 ? 'ip -6' : 'ip -4';
  }

  #addressAt(number: number): string {
    return this.#isIpv6 ? `2001:db8::${number}` : `203.0.113.${number}`;
  }

  #publicAddressOf(name: string): string {
    return this.sites.find((site) => site.name === name)!.publicAddress;
  }

  #match(from: string, to: string): string {
    const family = this.#isIpv6 ? 'ip6' : 'ip';

    return `${family} saddr ${this.#publicAddressOf(from)} ${family} daddr ${this.#publicAddressOf(to)}`;
  }

  #configureHub(): void {
    // A redirect would lead packets around the hub.
    const rules = `table inet hub {
      chain cuts { type filter hook forward priority 0; }
      chain delivered { type filter hook forward priority 1; }
      chain redirects { type filter hook output priority 0; icmp type redirect drop; icmpv6 type nd-redirect drop; }
    }`;

    if (this.#isIpv6) configure(this.hub, [`ip address add ${this.hubAddress}/64 dev ${this.hub} nodad`]);

    configure(this.hub, [
      'ip link set lo up',
      `echo 1 > /proc/sys/net/${this.#isIpv6 ? 'ipv6' : 'ipv4'}/conf/all/forwarding`,
      // Shaped packets return from another device than that of their sender.
      'echo 0 | tee /proc/sys/net/ipv4/conf/*/rp_filter',
      // A connection to a private address hangs, as on the Internet.
      `${this.#ip} route add blackhole default`,
      `nft '${rules}'`,
    ]);
  }

  #addSite(name: string, number: number, lan: string | undefined): Site {
    const edge = `${this.#prefix}${number}`;
    const publicAddress = this.#addressAt(number);
    const gateway = this.hubAddress;

    configure(edge, [
      'ip -4 address flush dev eth0',
      `ip address add ${publicAddress} dev eth0 ${this.#isIpv6 ? 'nodad' : ''}`,
      `${this.#ip} route add default via ${gateway} dev eth0 onlink`,
    ]);

    if (lan === undefined) {
      installFirewall(edge, gateway);

      return { name, namespace: edge, address: publicAddress, publicAddress, clientNamespace: this.hub };
    }

    const namespace = `${edge}-home`;
    execFileSync('ip', ['netns', 'add', namespace]);
    connectThroughNat(edge, namespace, lan, routerTypes['masquerade']!);
    installFirewall(namespace, `${lan}.1`);

    return { name, namespace, address: `${lan}.2`, publicAddress, clientNamespace: edge };
  }
}
