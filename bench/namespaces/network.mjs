import { spawnSync } from 'node:child_process';

/**
 * Two networks: the first connects the peers, and its links are cut. The second carries status requests and is never
 * cut.
 */
const usual = { prefix: 'selfman', nets: ['10.77.1', '10.77.2'] };

function ip(...words) {
  const { status, stderr } = spawnSync('ip', words, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${words.join(' ')}: ${stderr.trim()}`);
}

function isThere(program) {
  return spawnSync('sh', ['-c', `command -v ${program}`], { stdio: 'ignore' }).status === 0;
}

/** Returns the reason why namespaces are unavailable here, as a sentence; undefined if they are available. */
export function hindrance() {
  if (process.getuid?.() !== 0) return 'Network namespaces are made as root: run it again as root.';
  const missing = ['ip', 'iptables'].filter((program) => !isThere(program));
  if (missing.length > 0) return `${missing.join(' and ')} must be installed: apt-get install -y iproute2 iptables.`;
  if (spawnSync('unshare', ['-n', 'true']).status !== 0) return 'This machine allows no network namespaces.';
  return undefined;
}

/** A set of hosts, each a network namespace with its own address. Hosts are numbered from 1. */
export class Namespaces {
  #count;
  #prefix;
  #nets;

  /**
   * Two runs on one machine take different prefixes and nets. The bridges are in one more namespace, host 0. With
   * `isApart` this machine has no route to the nets.
   */
  constructor(count, { prefix, nets, isApart = false } = usual) {
    this.#count = count;
    this.#prefix = prefix;
    this.#nets = nets;
    this.remove();
    ip('netns', 'add', `${prefix}0`);
    for (const [k, net] of nets.entries()) {
      const bridge = `${prefix}${k}`;
      this.#atBridges('link', 'add', bridge, 'type', 'bridge');
      if (isApart) this.#atBridges('addr', 'add', `${net}.254/24`, 'dev', bridge);
      else this.#connectThisMachine(bridge, `${net}.254/24`);
      this.#atBridges('link', 'set', bridge, 'up');
    }
    for (let i = 1; i <= count; i++) this.#add(i);
  }

  /** The link disappears with the namespace of the bridge. */
  #connectThisMachine(bridge, address) {
    const port = `${bridge}-up`;
    ip('link', 'add', bridge, 'type', 'veth', 'peer', 'name', port, 'netns', `${this.#prefix}0`);
    this.#atBridges('link', 'set', port, 'master', bridge, 'up');

    ip('addr', 'add', address, 'dev', bridge);
    ip('link', 'set', bridge, 'up');
  }

  #add(i) {
    const prefix = this.#prefix;
    ip('netns', 'add', `${prefix}${i}`);
    for (const [k, net] of this.#nets.entries()) {
      const [outside, inside] = [`${prefix}${i}-${k}`, `eth${k}`];
      this.#atBridges('link', 'add', outside, 'type', 'veth', 'peer', 'name', inside, 'netns', `${prefix}${i}`);
      this.#atBridges('link', 'set', outside, 'master', `${prefix}${k}`, 'up');
      this.#within(i, 'ip', 'addr', 'add', `${net}.${i}/24`, 'dev', inside);
      this.#within(i, 'ip', 'link', 'set', inside, 'up');
    }
    this.#within(i, 'ip', 'link', 'set', 'lo', 'up');
  }

  #atBridges(...words) {
    ip('-n', `${this.#prefix}0`, ...words);
  }

  #within(i, ...words) {
    ip('netns', 'exec', `${this.#prefix}${i}`, ...words);
  }

  /** Returns the command that starts a program on a host. */
  command(i, program, words) {
    return ['ip', ['netns', 'exec', `${this.#prefix}${i}`, program, ...words]];
  }

  peerAddress(i) {
    return `${this.#nets[0]}.${i}`;
  }

  controlAddress(i) {
    return `${this.#nets[1]}.${i}`;
  }

  /** Drops all packets from one host to the other. The reverse direction stays open. */
  cutOneWay(from, to) {
    this.#within(to, 'iptables', '-A', 'INPUT', '-s', this.peerAddress(from), '-j', 'DROP');
  }

  /** No host of one group reaches one of another. */
  cutGroups(groups) {
    for (const group of groups) {
      for (const other of groups) {
        if (group !== other) for (const from of group) for (const to of other) this.cutOneWay(from, to);
      }
    }
  }

  /** Blocks incoming connections to a host. Those that it opens itself work both ways, as behind a NAT. */
  hide(i) {
    this.#within(i, 'iptables', '-A', 'INPUT', '-i', 'eth0', '-p', 'tcp', '--syn', '-j', 'DROP');
  }

  heal() {
    for (let i = 1; i <= this.#count; i++) this.#within(i, 'iptables', '-F', 'INPUT');
  }

  /** Removes everything, including leftovers of an earlier run. */
  remove() {
    const prefix = this.#prefix;
    for (let i = 0; i <= this.#count; i++) spawnSync('ip', ['netns', 'del', `${prefix}${i}`]);
    for (const k of [0, 1]) spawnSync('ip', ['link', 'del', `${prefix}${k}`]);
  }
}
