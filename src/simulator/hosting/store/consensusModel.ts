import type { Random } from '../../../foundation/base/index.ts';
import type { PeerInfo, View } from '../../../foundation/membership/index.ts';
import { detectionMsMax, electionMsMax, suspicionMs, systemId } from '../limits.ts';
import type { RunLog } from '../runLog.ts';

/** A machine as the network sees it. */
export interface Node {
  readonly name: string;
  /** It runs, is not paused, and is not cut off. */
  readonly isReachable: boolean;
  /** It hands over its work, and so its leadership. */
  readonly isDrained: boolean;
}

/** Models what hosting sees of membership and consensus: late views, and a leader while there is a majority. */
export class ConsensusModel {
  readonly #nodes: readonly Node[];
  readonly #random: Random;
  readonly #log: RunLog;
  /** By the names of two peers: from when the first suspects the second. */
  readonly #suspectedMs = new Map<string, number>();
  #electedMs = 0;
  /** The leader of the last election. A peer that is cut off does not learn of the next one. */
  #leader: Node | undefined;
  readonly #knownLeaders = new Map<Node, Node | undefined>();

  constructor(nodes: readonly Node[], random: Random, log: RunLog) {
    this.#nodes = nodes;
    this.#random = random;
    this.#log = log;
  }

  /** Whether the store executes commands. */
  get isAvailable(): boolean {
    const reachable = this.#nodes.filter(({ isReachable }) => isReachable);

    return this.#leader?.isReachable === true && reachable.length > this.#nodes.length / 2;
  }

  step(): void {
    const nowMs = performance.now();
    const reachable = this.#nodes.filter(({ isReachable }) => isReachable);

    if (this.isAvailable) this.#electedMs = nowMs + this.#random.between(electionMsMax / 3, electionMsMax);
    else if (nowMs >= this.#electedMs) this.#elect(reachable);

    if (this.isAvailable && this.#leader!.isDrained)
      this.#leader = reachable.find((one) => !one.isDrained) ?? this.#leader;

    for (const node of reachable) {
      this.#knownLeaders.set(node, this.#leader);

      for (const other of reachable) {
        const patienceMs = this.#random.between(detectionMsMax / 7, detectionMsMax);
        this.#suspectedMs.set(`${node.name} ${other.name}`, nowMs + patienceMs);
      }
    }
  }

  leaderKnownTo(node: Node): Node | undefined {
    return this.#knownLeaders.get(node);
  }

  believesToLead(node: Node): boolean {
    return this.leaderKnownTo(node) === node;
  }

  viewOf(self: Node): View {
    const peers = this.#nodes.map(({ name }): PeerInfo => {
      const status = name === self.name ? 'alive' : this.#statusOf(`${self.name} ${name}`);
      const addresses = { address: name, redis: '', http: '' };

      return {
        id: name,
        name,
        ...addresses,
        seat: name,
        status,
        revision: 0,
        generation: 1,
        cut: 0,
        zone: '',
        host: name,
      };
    });

    return { systemId, self: self.name, number: 0, peers };
  }

  #statusOf(pair: string): PeerInfo['status'] {
    const lateMs = performance.now() - (this.#suspectedMs.get(pair) ?? 0);
    if (lateMs < 0) return 'alive';

    return lateMs < suspicionMs ? 'suspected' : 'dead';
  }

  #elect(reachable: readonly Node[]): void {
    const before = this.#leader;
    this.#leader = reachable.length > this.#nodes.length / 2 ? this.#random.pick(reachable) : undefined;

    if (this.#leader !== before) this.#log.note('store', 'leader', this.#leader?.name ?? 'none');
  }
}
