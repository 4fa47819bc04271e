import { addTimes, type DependencyEdge, findCycle } from './dependencyGraph.ts';

/** A use of a key that only counts up. An increment reports the count after it. */
export interface CounterUse {
  readonly key: string;
  readonly isIncrement: boolean;
  readonly count: number;
}

/** An answered command or transaction. */
export interface CountingCommand {
  readonly connection: number;
  readonly uses: readonly CounterUse[];
  readonly invokedMs: number;
  readonly returnedMs: number;
}

/** The commands that saw one count of a key. */
interface Count {
  readonly increments: number[];
  readonly reads: number[];
}

/**
 * Checks that one order of all commands agrees with their counts, with real time, and with the order within each
 * connection, which is that of the list (TX-8). The counts fix the order for each key, so one exists unless there is a
 * cycle.
 */
export function connectionOrderViolations(commands: readonly CountingCommand[]): string[] {
  const edges = [...connectionEdges(commands)];
  for (const [key, counts] of countsByKey(commands)) {
    const repeated = counts.find(({ increments }) => increments.length > 1);
    if (repeated !== undefined) return [`an increment was lost: ${textOf(commands[repeated.increments[0]!]!)}`];
    for (const edge of keyEdges(key, counts)) if (edge.from !== edge.to) edges.push(edge);
  }

  addTimes(commands, edges);
  const cycle = findCycle(edges, commands.length);
  if (cycle === undefined) return [];

  const lines = cycle.map(({ from, why }) => `  ${textOf(commands[from]!)}: before the next, ${why}`);
  return [`TX-8: commands must each come before the next, and the last before the first:\n${lines.join('\n')}`];
}

function* connectionEdges(commands: readonly CountingCommand[]): Iterable<DependencyEdge> {
  const latest = new Map<number, number>();
  for (const [to, { connection }] of commands.entries()) {
    const from = latest.get(connection);
    if (from !== undefined) yield { from, to, why: 'which its connection sent later' };
    latest.set(connection, to);
  }
}

/** The counts of each key in ascending order. */
function* countsByKey(commands: readonly CountingCommand[]): Iterable<readonly [string, readonly Count[]]> {
  const keys = new Map<string, Map<number, Count>>();
  for (const [index, { uses }] of commands.entries()) {
    for (const { key, isIncrement, count } of uses) {
      const counts = keys.get(key) ?? new Map<number, Count>();
      const seen = counts.get(count) ?? { increments: [], reads: [] };
      (isIncrement ? seen.increments : seen.reads).push(index);
      keys.set(key, counts.set(count, seen));
    }
  }

  for (const [key, counts] of keys) yield [key, [...counts].sort(([a], [b]) => a - b).map(([, count]) => count)];
}

function* keyEdges(key: string, counts: readonly Count[]): Iterable<DependencyEdge> {
  const steps = counts.flatMap(({ increments, reads }) => [increments, reads]).filter(({ length }) => length > 0);
  for (let step = 1; step < steps.length; step++) {
    for (const from of steps[step - 1]!)
      for (const to of steps[step]!) yield { from, to, why: `by the count of ${key}` };
  }
}

function textOf({ connection, uses, invokedMs, returnedMs }: CountingCommand): string {
  const acts = uses.map(({ key, isIncrement, count }) => `${isIncrement ? 'increment' : 'read'} ${key} = ${count}`);
  return `${invokedMs.toFixed(1)} .. ${returnedMs.toFixed(1)}  connection ${connection}  ${acts.join(', ')}`;
}
