import { createHash } from 'node:crypto';
import { nameServerAddress, switchAddress } from './addresses.ts';
import type { DirectRoute } from './directRoutes.ts';

/** A container on the switch. */
export interface RoutedContainer {
  readonly address: string;
  /** The source of its connections to services. */
  readonly source: string;
  /** All addresses of its application in its networks. */
  readonly reachable: readonly string[];
  readonly routes: readonly DirectRoute[];
}

const table = 'ip selfman';
const zonesMax = 0xffff;

/** Returns the input of `nft` that replaces the table of a switch in one step. It holds no text of users. */
export function switchRulesOf(containers: readonly RoutedContainer[]): string {
  const chains = new Map<string, string>();

  /** Returns the rule that leads each container to a chain with its own rules. Equal chains are shared. */
  function dispatch(kind: string, rulesOf: (container: RoutedContainer) => readonly string[]): readonly string[] {
    const jumps = containers.flatMap((container) => {
      const body = rulesOf(container).join('; ');
      if (body === '') return [];

      const name = chains.get(body) ?? `${kind}${chains.size}`;
      chains.set(body, name);
      return `${container.address} : jump ${name}`;
    });

    return jumps.length === 0 ? [] : [`ip saddr vmap { ${jumps.join(', ')} }`];
  }

  // CONT-3: a container cannot forge its source address.
  const filter = [
    'meta l4proto tcp ct state established accept',
    ...dispatch('app', ({ reachable }) => [`ip daddr { ${reachable.join(', ')} } accept`]),
    'meta l4proto tcp reject with tcp reset',
    'reject',
  ];
  const ownAddresses = `{ ${switchAddress}, ${nameServerAddress} }`;
  const zones = dispatch('zone', ({ routes }) => routes.filter(({ protocol }) => protocol === 'udp').map(zoneRuleOf));
  const choices = dispatch('choice', ({ routes }) => routes.map(choiceRuleOf));

  const lines = [
    ...[...chains].map(([body, name]) => `chain ${name} { ${body}; }`),
    hook('untracked', 'filter', 'output', 'raw', [`ip saddr ${ownAddresses} notrack`]),
    hook('zones', 'filter', 'prerouting', 'raw', [`ip daddr ${ownAddresses} notrack accept`, ...zones]),
    hook('choices', 'nat', 'prerouting', 'dstnat', choices),
    hook('sources', 'nat', 'postrouting', 'srcnat', sourceRulesOf(containers)),
    hook('to_runner', 'filter', 'input', 'filter', [`ip daddr ${ownAddresses} accept`, 'iif lo accept', ...filter]),
    hook('to_container', 'filter', 'forward', 'filter', filter),
  ];
  return `add table ${table}\ndelete table ${table}\ntable ${table} {\n${lines.join('\n')}\n}\n`;
}

function hook(name: string, type: string, place: string, priority: string, rules: readonly string[]): string {
  return `chain ${name} { ${[`type ${type} hook ${place} priority ${priority}`, ...rules].join('; ')}; }`;
}

function matchOf({ address, protocol, ports }: DirectRoute): string {
  const ofPorts = ports === 'all' ? `meta l4proto ${protocol}` : `${protocol} dport { ${ports.join(', ')} }`;

  return `ip daddr ${address} ${ofPorts}`;
}

function choiceRuleOf(route: DirectRoute): string {
  const { targets } = route;
  if (targets.length === 1) return `${matchOf(route)} dnat to ${targets[0]}`;

  const shares = targets.map((target, i) => `${i} : ${target}`);
  return `${matchOf(route)} dnat to numgen random mod ${targets.length} map { ${shares.join(', ')} }`;
}

/** The kernel keeps its choice for as long as datagrams arrive, also if that container has ended. A new zone forgets it. */
function zoneRuleOf(route: DirectRoute): string {
  const hash = createHash('sha256').update(route.targets.join()).digest().readUInt32BE();

  return `${matchOf(route)} ct original zone set ${1 + (hash % zonesMax)}`;
}

/** A container that is led back to itself would drop a packet from its own address. */
function sourceRulesOf(containers: readonly RoutedContainer[]): readonly string[] {
  if (containers.length === 0) return [];

  const loops = containers.map(({ address }) => `${address} . ${address}`);
  const sources = containers.map(({ address, source }) => `${address} : ${source}`);
  return [
    `ct status dnat ip saddr . ip daddr { ${loops.join(', ')} } snat to ct original ip daddr`,
    `ct status dnat snat to ip saddr map { ${sources.join(', ')} }`,
  ];
}
