import { findProgram, type Namespace } from '../../../machine/index.ts';
import { closedFlowSeconds, halfClosedFlowSeconds, idleFlowSeconds, tableRetryMs } from '../limits.ts';
import { rootFolders, runTool } from '../tools.ts';

/** Those of connection tracking exist only after the first rules. */
const forwardingSettings = {
  'netfilter/nf_conntrack_tcp_timeout_time_wait': closedFlowSeconds,
  'netfilter/nf_conntrack_tcp_timeout_close': closedFlowSeconds,
  'netfilter/nf_conntrack_tcp_timeout_established': idleFlowSeconds,
  // A client may end its output, and wait long for the answer.
  'netfilter/nf_conntrack_tcp_timeout_close_wait': halfClosedFlowSeconds,
  'netfilter/nf_conntrack_tcp_timeout_fin_wait': halfClosedFlowSeconds,
  // Otherwise a late packet would reach the switch itself, which resets the connection.
  'netfilter/nf_conntrack_tcp_be_liberal': 1,
  'ipv4/conf/all/send_redirects': 0,
  'ipv4/conf/default/send_redirects': 0,
  'ipv4/ip_forward': 1,
};

/** Keeps the rules of a switch current. Without them it forwards nothing, and the runner carries all traffic. */
export class SwitchTable {
  readonly #namespace: Namespace;
  readonly #onFault: (text: string) => void;
  #wanted = '';
  #loaded: string | undefined;
  #updates = Promise.resolve();
  #retry: NodeJS.Timeout | undefined;
  #lastFault: string | undefined;

  constructor(namespace: Namespace, onFault: (text: string) => void) {
    this.#namespace = namespace;
    this.#onFault = onFault;
  }

  get isForwarding(): boolean {
    return this.#loaded !== undefined;
  }

  /** Resolves when the last rules are in force, or the attempt has failed. */
  get settled(): Promise<void> {
    return this.#updates;
  }

  follow(rules: string): void {
    if (rules === this.#wanted) return;

    this.#wanted = rules;
    this.#enqueueUpdate();
  }

  #enqueueUpdate(): void {
    this.#updates = this.#updates.then(() => this.#update());
  }

  async #update(): Promise<void> {
    const rules = this.#wanted;
    if (rules === this.#loaded) return;

    clearTimeout(this.#retry);
    try {
      await this.#load(rules);
      this.#loaded = rules;
      this.#lastFault = undefined;
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#lastFault) this.#onFault(`The kernel cannot route between containers: ${message}`);

      this.#lastFault = message;
      this.#retry = setTimeout(() => this.#enqueueUpdate(), tableRetryMs).unref();
    }
  }

  async #load(rules: string): Promise<void> {
    const nft = findProgram('nft', rootFolders);
    if (nft === undefined) throw new Error('nft is missing. Run: apt install nftables');

    const settings = Object.entries(this.isForwarding ? {} : forwardingSettings);
    const writes = settings.map(([name, value]) => `echo ${value} > /proc/sys/net/${name}`);

    // It refuses a socket as its input, which is what Node's pipes are.
    const script = ['cat | "$0" -f -', ...writes].join(' && ');
    await runTool('nsenter', [`--net=${this.#namespace.path}`, '/bin/sh', '-c', script, nft], rules);
  }
}
