import type { Site } from '../../src/simulator/video/lines.ts';
import { configure } from './namespaceShell.ts';

export interface RouterType {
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
    inbound: (host) => `iifname != lan meta l4proto udp dnat to ${host};`,
    forward: 'accept;',
  },
  'UDP blocked': { access: 'blocked', translate: 'masquerade', forward: `meta l4proto udp drop; ${fromInside}` },
};

/** Makes one namespace the NAT router of another. They get the addresses `LAN.1` and `LAN.2`. */
export function connectThroughNat(router: string, host: string, lan: string, type: RouterType): void {
  // An unsolicited packet that reached the router itself would take the port in conntrack, and break hole punching.
  const rules = `table ip home {
    chain inbound { type nat hook prerouting priority -100; ${type.inbound?.(`${lan}.2`) ?? ''} }
    chain outbound { type nat hook postrouting priority 100; oifname != lan ${type.translate}; }
    chain input { type filter hook input priority 0; policy drop; iifname lan ct state established accept; }
    chain forward { type filter hook forward priority 0; policy drop; ${type.forward} }
  }`;

  configure(router, [
    `ip link add lan type veth peer name eth0 netns ${host}`,
    `ip address add ${lan}.1/24 dev lan`,
    'ip link set lan up',
    'echo 1 > /proc/sys/net/ipv4/ip_forward',
    `nft '${rules}'`,
  ]);

  configure(host, [
    `ip address add ${lan}.2/24 dev eth0`,
    'ip link set lo up',
    'ip link set eth0 up',
    `ip route add default via ${lan}.1`,
  ]);
}
