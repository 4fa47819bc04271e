import { execFileSync } from 'node:child_process';
import { connectThroughNat, type RouterType } from '../fixtures/testBed/natRouter.ts';

function shell(lines: readonly string[]): void {
  execFileSync('sh', ['-ec', lines.join('\n')]);
}

/** Homes behind routers, each in two namespaces. They reach only the network of scripts/offline.mjs. */
export class Homes {
  readonly #namespaces: string[] = [];

  constructor() {
    shell(['ip link add internet type bridge', 'ip link set internet up', 'ip link set lan1 master internet']);
  }

  /** Returns the name of the namespace of the home's host. */
  add(type: RouterType): string {
    const number = 10 + this.#namespaces.length / 2;
    const router = `selfman-${process.pid}-router${number}`;
    const host = `selfman-${process.pid}-host${number}`;
    this.#namespaces.push(router, host);

    shell([
      `ip netns add ${router}`,
      `ip netns add ${host}`,
      `ip link add line${number} type veth peer name wan netns ${router}`,
      `ip link set line${number} master internet up`,
      `ip -n ${router} address add 203.0.113.${number}/24 dev wan`,
      `ip -n ${router} link set wan up`,
    ]);
    connectThroughNat(router, host, `192.168.${number}`, type);

    return host;
  }

  remove(): void {
    shell(this.#namespaces.map((name) => `ip netns delete ${name}`));
  }
}
