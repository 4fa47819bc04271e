import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { attempt } from '../../../../../foundation/base/index.ts';
import type { Container } from '../../../../hosting/index.ts';
import {
  containerIdCount,
  containerRoot,
  errorLengthMax,
  Namespace,
  portFrom,
  portsOfProcesses,
  portTo,
} from '../../../machine/index.ts';
import { hostAddressPollMs } from '../limits.ts';
import { pathOf, runTool } from '../tools.ts';
import { linkLocalNetwork, outboundGateway, outboundNetwork, ownNetwork, resolverAddress } from './addresses.ts';
import { hostAddresses } from './hostAddresses.ts';

const kernelSettings = {
  // For the address of the name server.
  'ipv4/conf/all/route_localnet': '1',
  'ipv4/ip_unprivileged_port_start': '0',
  'ipv4/ping_group_range': `${containerRoot} ${containerRoot + containerIdCount - 1}`,
};

/** A new namespace inherits this setting from the machine. */
export const withoutForwarding = { 'ipv4/ip_forward': '0' };

/** Runs commands of `ip` in a network namespace. `own`: further settings in `/proc/sys/net`. */
export async function configure(
  { path }: Pick<Namespace, 'path'>,
  commands: readonly string[],
  own: Readonly<Record<string, string>> = withoutForwarding,
): Promise<void> {
  const all = Object.entries({ ...kernelSettings, ...own });
  const settings = all.map(([name, value]) => `echo '${value}' > /proc/sys/net/${name}`);
  const script = [...settings, 'exec "$0" -batch -'].join(' && ');

  await runTool('nsenter', [`--net=${path}`, '/bin/sh', '-c', script, pathOf('ip')], commands.join('\n'));
}

type ResolverChoices = Pick<Container, 'searchDomains' | 'resolverOptions'>;

/** Returns the text of `/etc/resolv.conf` for a private network. The default needs no switch. */
export function resolverSettings(server = resolverAddress, own: ResolverChoices = {}): string {
  const ofMachine = attempt(() => readFileSync('/etc/resolv.conf', 'utf8').match(/^search (.*)/m)?.[1]);

  // As with Docker, a dot stands for no domain.
  const search = own.searchDomains?.filter((domain) => domain !== '.').join(' ') ?? ofMachine;
  const settings = Object.entries({ nameserver: server, search, options: own.resolverOptions?.join(' ') });
  return settings.flatMap(([key, value]) => (value ? `${key} ${value}\n` : [])).join('');
}

/**
 * The network of one container or build. CONT-2: it reaches the outside, but neither the loopback of the machine nor the
 * ports of the peer and its instances. The namespace belongs to the host, so root in a container cannot change that.
 */
export class PrivateNetwork {
  readonly #namespace = new Namespace('net');
  #slirp: ChildProcess | undefined;
  /** The addresses of the machine that have rules. */
  #guarded: readonly string[] = [];
  #addressPoll: NodeJS.Timeout | undefined;
  #isClosed = false;
  /** Called if the way out ends before `close`. */
  onBroken = (): void => undefined;

  get path(): string {
    return this.#namespace.path;
  }

  /** The caller closes it, also after a failure. */
  async open(reachesOutside = true): Promise<void> {
    if (!reachesOutside) return configure(this, ['link set lo up']);

    const routes = [`route add unreachable ${ownNetwork}`, `rule add to ${linkLocalNetwork} prohibit`];
    this.#guarded = hostAddresses();

    await configure(this, ['link set lo up', ...routes, ...prohibitions(this.#guarded)]);
    allowPing();
    await this.#startSlirp();

    if (!this.#isClosed) this.#addressPoll = setInterval(() => this.#guardNewAddresses(), hostAddressPollMs).unref();
  }

  /** Runs the commands that give it an address, and takes that of the way out away. Programs announce any that they find. */
  useOnly(address: string, commands: readonly string[]): Promise<void> {
    const wayOut = [
      'address flush dev tap0',
      // With a filter for reverse paths, its errors would be dropped without this route.
      `route replace ${outboundGateway} dev tap0`,
      `route replace default via ${outboundGateway} dev tap0 onlink src ${address}`,
    ];

    return configure(this, [...commands, ...(this.#slirp === undefined ? [] : wayOut)]);
  }

  close(): void {
    if (this.#isClosed) return;

    this.#isClosed = true;
    clearInterval(this.#addressPoll);
    this.#slirp?.kill();
    this.#namespace.close();
  }

  /** A VPN, Docker or DHCP gives the machine new addresses. After a failure the next poll tries again. */
  #guardNewAddresses(): void {
    const added = hostAddresses().filter((address) => !this.#guarded.includes(address));
    if (added.length === 0) return;

    this.#guarded = [...this.#guarded, ...added];
    configure(this, prohibitions(added)).catch(() => {
      this.#guarded = this.#guarded.filter((address) => !added.includes(address));
    });
  }

  #startSlirp(): Promise<void> {
    const words = [
      ...['--configure', '--mtu=65520', `--cidr=${outboundNetwork}`, '--disable-host-loopback'],
      ...['--enable-sandbox', '--enable-seccomp', '--ready-fd=3', '--exit-fd=4', '--netns-type=path'],
    ];

    // Its sandbox unmounts the old root. With shared mounts, as under systemd, that would unmount those of the host too.
    const privateMounts = ['--mount', '--propagation', 'private'];
    const slirp = spawn(pathOf('unshare'), [...privateMounts, pathOf('slirp4netns'), ...words, this.path, 'tap0'], {
      detached: true,
      stdio: ['ignore', 'ignore', 'pipe', 'pipe', 'pipe'],
    });
    this.#slirp = slirp;

    let errors = '';
    slirp.stderr?.on('data', (chunk) => {
      errors = (errors + String(chunk)).slice(-errorLengthMax);
    });

    return new Promise((resolve, reject) => {
      slirp.once('error', reject);
      slirp.stdio[3]?.once('data', () => resolve());
      slirp.once('exit', () => {
        reject(new Error(`slirp4netns has failed: ${errors.trim()}`));
        if (!this.#isClosed) this.onBroken();
      });
    });
  }
}

/** `slirp4netns` needs the right to ping, which the kernel gives to no group by default. Root gains nothing by it. */
function allowPing(): void {
  const path = '/proc/sys/net/ipv4/ping_group_range';

  attempt(() => {
    if (/^1\s0$/m.test(readFileSync(path, 'utf8'))) writeFileSync(path, '0 0');
  });
}

/** A connection from the machine to its own address would pass the firewall. The peer is the parent of the runner. */
function prohibitions(addresses: readonly string[]): readonly string[] {
  const ports = [`${portFrom}-${portTo}`, ...portsOfProcesses([process.ppid])];

  return addresses.flatMap((address) => ports.map((port) => `rule add to ${address} dport ${port} prohibit`));
}
