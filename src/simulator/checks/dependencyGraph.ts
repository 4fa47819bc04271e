import { partitionPoint } from '../../foundation/base/index.ts';

/** A transaction that was executed: its reads and writes, with values as texts. */
export interface TransactionRecord {
  readonly invokedMs: number;
  readonly returnedMs: number;
  readonly reads: ReadonlyMap<string, string>;
  readonly writes: ReadonlyMap<string, string>;
}

/** One transaction must come before another. `why` is the reason. */
export interface DependencyEdge {
  readonly from: number;
  readonly to: number;
  readonly why: string;
}

/** The text for a key without a value. */
export const undefinedText = 'nothing';

interface Version {
  readonly writer: number | undefined;
  readonly readers: number[];
  /** Transactions that read this version and wrote the next one. Nothing can come between. */
  readonly successors: number[];
}

/**
 * Finds the transactions that must come before others in any order: the writer of a value before its readers, and these
 * before the transaction that overwrote the value. Some anomalies need no cycle: reads of a value that was never
 * written, and two transactions that both read a value and overwrote it.
 */
export function dependencyEdges(records: readonly TransactionRecord[], initial: (key: string) => string) {
  const edges: DependencyEdge[] = [];
  const anomalies: { readonly index: number; readonly text: string }[] = [];
  for (const [key, versions] of versionsOf(records)) {
    for (const [text, { writer, readers, successors }] of versions) {
      if (writer === undefined && text !== initial(key)) {
        anomalies.push({ index: readers[0]!, text: `${text} was read of ${key}, which nobody wrote` });
      }

      if (successors.length > 1) {
        anomalies.push({
          index: successors[1]!,
          text: `an update was lost: two that read ${text} of ${key} wrote to it`,
        });
      }

      const write = (from: number | undefined, to: number, why: string): void => {
        if (from !== undefined && from !== to) edges.push({ from, to, why });
      };

      for (const reader of readers) write(writer, reader, `which read its ${text} of ${key}`);
      const [next] = successors;
      if (next === undefined) continue;
      for (const reader of readers) write(reader, next, `which overwrote the ${text} of ${key} that it read`);
    }
    addFirstWrites(key, versions, initial(key), edges);
  }

  addTimes(records, edges);
  return { edges, anomalies };
}

function versionsOf(records: readonly TransactionRecord[]): ReadonlyMap<string, Map<string, Version>> {
  const keys = new Map<string, Map<string, Version>>();
  const at = (key: string, text: string, writer?: number): Version => {
    const versions = keys.get(key) ?? new Map<string, Version>();
    keys.set(key, versions);
    const version = versions.get(text) ?? { writer, readers: [], successors: [] };
    versions.set(text, version);
    return version;
  };

  for (const [index, { writes }] of records.entries()) for (const [key, text] of writes) at(key, text, index);
  for (const [index, { reads, writes }] of records.entries()) {
    for (const [key, text] of reads) {
      const version = at(key, text);
      version.readers.push(index);
      if (writes.has(key)) version.successors.push(index);
    }
  }

  return keys;
}

/** A transaction that read the initial value of a key comes before all that wrote the key. */
function addFirstWrites(
  key: string,
  versions: ReadonlyMap<string, Version>,
  initial: string,
  edges: DependencyEdge[],
): void {
  const first = versions.get(initial);
  if (first === undefined || first.writer !== undefined) return;
  for (const { writer } of versions.values()) {
    if (writer === undefined) continue;
    for (const from of first.readers) {
      if (from !== writer) edges.push({ from, to: writer, why: `which wrote ${key}, of which it read ${initial}` });
    }
  }
}

/**
 * A transaction that had ended comes before all that began later. An edge for each pair would be too many. So the edges
 * lead only to transactions that began before any other later one had ended: the rest follows from these.
 */
export function addTimes(
  records: readonly Pick<TransactionRecord, 'invokedMs' | 'returnedMs'>[],
  edges: DependencyEdge[],
): void {
  const byBegin = records.map((_, index) => index).sort((a, b) => records[a]!.invokedMs - records[b]!.invokedMs);
  for (const [from, { returnedMs }] of records.entries()) {
    let endMs = Number.POSITIVE_INFINITY;
    const firstLater = partitionPoint(byBegin, (index) => records[index]!.invokedMs <= returnedMs);
    for (let i = firstLater; i < byBegin.length; i++) {
      const to = byBegin[i]!;
      if (records[to]!.invokedMs > endMs) break;
      endMs = Math.min(endMs, records[to]!.returnedMs);
      edges.push({ from, to, why: 'which began when it had ended' });
    }
  }
}

/** A cycle of edges, each leading to where the next one begins. Undefined if there is none. */
export function findCycle(edges: readonly DependencyEdge[], nodes: number): DependencyEdge[] | undefined {
  const out: DependencyEdge[][] = Array.from({ length: nodes }, () => []);
  for (const edge of edges) out[edge.from]!.push(edge);

  const state = new Uint8Array(nodes); // 0: not seen, 1: on the path, 2: leads to no cycle
  for (let start = 0; start < nodes; start++) {
    if (state[start] !== 0) continue;

    const path: { readonly node: number; readonly by: DependencyEdge | undefined; next: number }[] = [];
    const enter = (node: number, by: DependencyEdge | undefined): void => {
      state[node] = 1;
      path.push({ node, by, next: 0 });
    };

    enter(start, undefined);
    for (let top = path.at(-1); top !== undefined; top = path.at(-1)) {
      const edge = out[top.node]![top.next++];
      if (edge === undefined) {
        state[top.node] = 2;
        path.pop();
      } else if (state[edge.to] === 1) {
        const from = path.findIndex(({ node }) => node === edge.to);
        return [...path.slice(from + 1).map(({ by }) => by!), edge];
      } else if (state[edge.to] === 0) {
        enter(edge.to, edge);
      }
    }
  }

  return undefined;
}
