import { execFileSync } from 'node:child_process';
import type { Site } from '../../src/simulator/video/lines.ts';

interface RouterType {
  /** Its type in the NAT model of the simulator. */
  readonly access: Site['access'];
  readonly translate: string;
  readonly inbound?: (host: string) => string;
  readonly forward: string;
}

const fromInside = 'iifname lan accept; ct state established,related accept;';

export const routerTypes: Readonly<Record<string, RouterType>> = {
  masquerade: {
    access: { mapping: 'endpoint', filtering: 'port', allocation: 'preserving' },
    translate: 'masquerade',
    forward: fromInside,
  },
  'random ports': {
    access: { mapping: 'port', filtering: 'port', allocation: 'random' },
    translate: 'masquerade fully-random',
    forward: fromInside,
  },
  'full cone': {
    access: { mapping: 'endpoint', filtering: 'endpoint', allocation: 'preserving' },
    translate: 'masquerade',
    inbound: (host) => `iifname wan meta l4proto udp dnat to ${host};`,
    forward: 'accept;',
  },
  'UDP blocked': { access: 'blocked', translate: 'masquerade', forward: `meta l4proto udp drop; ${fromInside}` },
};

function shell(lines: readonly string[], input = ''): void {
  execFileSync('sh', ['-ec', lines.join('\n')], { input });
}

/** Homes behind routers, each in two namespaces. They reach only the network of scripts/offline.mjs. */
export class Homes {
  readonly #namespaces: string[] = [];

  constructor() {
    shell(['ip link add internet type bridge', 'ip link set internet up', 'ip link set lan1 master internet']);
  }

  /** Returns the name of the namespace of the home's host. */
  add({ translate, inbound, forward }: RouterType): string {
    const number = 10 + this.#namespaces.length / 2;
    const [router, host] = ['router', 'host'].map((role) => `selfman-${process.pid}-${role}${number}`) as [
      string,
      string,
    ];
    const lan = `192.168.${number}`;
    this.#namespaces.push(router, host);
    // An unsolicited packet that reached the router itself would take the port in conntrack, and break hole punching.
    const rules = `table ip home {
      chain inbound { type nat hook prerouting priority -100; ${inbound?.(`${lan}.2`) ?? ''} }
      chain outbound { type nat hook postrouting priority 100; oifname wan ${translate}; }
      chain input { type filter hook input priority 0; policy drop; }
      chain forward { type filter hook forward priority 0; policy drop; ${forward} }
    }`;
    const commands = [
      ...[router, host].flatMap((name) => [`ip netns add ${name}`, `ip -n ${name} link set lo up`]),
      `ip link add line${number} type veth peer name wan netns ${router}`,
      `ip link set line${number} master internet up`,
      `ip -n ${router} link add lan type veth peer name eth0 netns ${host}`,
      `ip -n ${router} address add 203.0.113.${number}/24 dev wan`,
      `ip -n ${router} address add ${lan}.1/24 dev lan`,
      `ip -n ${host} address add ${lan}.2/24 dev eth0`,
      ...[`${router} link set wan up`, `${router} link set lan up`, `${host} link set eth0 up`].map(
        (one) => `ip -n ${one}`,
      ),
      `ip -n ${host} route add default via ${lan}.1`,
      `ip netns exec ${router} sh -c 'echo 1 > /proc/sys/net/ipv4/ip_forward'`,
      `ip netns exec ${router} nft -f -`,
    ];
    shell(commands, rules);
    return host;
  }

  remove(): void {
    shell(this.#namespaces.map((name) => `ip netns delete ${name}`));
  }
}
