// 100 nodes in one process, each with a TCP port on loopback. A wrong result ends the program with an error.
import { deepStrictEqual, ok } from 'node:assert';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Entry, Key } from 'selfman/overlay';
import { must } from 'selfman/world';
import { type RunningProgram, startProgram } from 'selfman/world/real';
import { type Answer, type Call, type Calls, OverlayNode } from './node.mjs';

type Node = RunningProgram<Call, Answer>;

const nodeCount = 100;
/** Maximum time for one step, on a busy machine. */
const stepMsMax = 90_000;
/** Maximum relative error of a size estimate. */
const errorMax = 0.1;
/** Both ends of about 6,000 connections are in this process. */
const filesNeeded = 16_000;

function ask<K extends keyof Calls>(node: Node, kind: K, argument: Calls[K][0]): Promise<Calls[K][1]> {
  return node.ask({ kind, argument } as Call) as Promise<Calls[K][1]>;
}

const statusOf = (nodes: readonly Node[]) => Promise.all(nodes.map((node) => ask(node, 'status', undefined)));
const anyOf = (nodes: readonly Node[]): Node => nodes[Math.floor(Math.random() * nodes.length)]!;
const randomKey = (): Key => randomBytes(8).toString('latin1');

/** Waits until a condition holds. Returns the time that it took, as text. */
async function until(what: string, holds: () => Promise<boolean>): Promise<string> {
  const startMs = performance.now();
  while (!(await holds())) {
    ok(performance.now() - startMs < stepMsMax, `${what} took more than ${stepMsMax / 1000} s`);
    await pause(100);
  }
  return `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
}

/** Whether these nodes form one ring: the neighbours of each are the next ones in the order of positions. */
async function isRing(nodes: readonly Node[]): Promise<boolean> {
  const places = (await statusOf(nodes)).flatMap(({ place }) => place ?? []);
  if (places.length < nodes.length) return false;
  places.sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  return places.every(({ self, predecessor }, i) => {
    const before = places.at(i - 1)!;
    return predecessor?.id === before.self.id && before.successor?.id === self.id;
  });
}

async function estimateSize(nodes: readonly Node[]): Promise<void> {
  let estimates: number[] = [];
  // An epoch that began while nodes were joining gives a wrong number. The next one corrects it.
  const time = await until('the size estimate', async () => {
    estimates = (await statusOf(nodes)).map(({ estimate }) => estimate ?? 0);
    return estimates.every((one) => Math.abs(one / nodes.length - 1) <= errorMax);
  });
  const [least, most] = [Math.min(...estimates), Math.max(...estimates)];
  console.log(`size: all nodes estimate ${least.toFixed(1)} to ${most.toFixed(1)} nodes after ${time}`);
}

async function lookUp(nodes: readonly Node[]): Promise<void> {
  const positions = (await statusOf(nodes)).map(({ place }) => place!.self.id).sort();
  const hops = await Promise.all(
    nodes.map(async (node) => {
      const key = randomKey();
      const found = await ask(node, 'lookup', key);
      ok(found.kind === 'found', 'a lookup got no answer');
      ok(found.owner.id === (positions.find((one) => one >= key) ?? positions[0]), 'a lookup found the wrong node');
      return found.hops;
    }),
  );
  const mean = hops.reduce((sum, one) => sum + one) / hops.length;
  console.log(`lookups: ${hops.length} found the right node in ${mean.toFixed(1)} hops on average`);
}

async function queryRange(nodes: readonly Node[]): Promise<void> {
  const stored = Array.from({ length: 1_000 }, randomKey);
  deepStrictEqual((await ask(anyOf(nodes), 'store', stored)).missing, []);
  const range = { from: '\x40', to: '\x80' };
  const { keys, nodes: answered, missing } = await ask(anyOf(nodes), 'range', range);
  deepStrictEqual(missing, []);
  deepStrictEqual([...keys].sort(), stored.filter((one) => one >= range.from && one < range.to).sort());
  console.log(`range query: ${keys.length} of ${stored.length} keys, from ${answered} nodes`);
}

async function queryArea(nodes: readonly Node[]): Promise<void> {
  const entries = Array.from({ length: 1_000 }, (_, i): Entry => {
    return { point: [Math.random() * 360 - 180, Math.random() * 180 - 90], value: Buffer.from(`place ${i}`) };
  });
  deepStrictEqual(await ask(anyOf(nodes), 'insert', entries), []);
  const found = await ask(anyOf(nodes), 'area', { from: [-25, 35], to: [45, 70] });
  const inside = entries.filter(({ point: [x, y] }) => x! >= -25 && x! <= 45 && y! >= 35 && y! <= 70);
  const namesOf = (some: readonly Entry[]): string[] => some.map(({ value }) => Buffer.from(value).toString()).sort();
  deepStrictEqual(found.missing, []);
  deepStrictEqual(namesOf(found.entries), namesOf(inside));
  console.log(`area query: ${found.entries.length} of ${entries.length} points lie between 25 W 35 N and 45 E 70 N`);
}

/** Two halves get different system ids, so each drops all frames of the other. No node is told whom it has lost. */
async function cutAndMerge(nodes: readonly Node[]): Promise<void> {
  const [left, right] = [nodes.slice(0, nodes.length / 2), nodes.slice(nodes.length / 2)];
  const setSystem = (some: readonly Node[], digit: string) =>
    Promise.all(some.map((node) => ask(node, 'setSystem', digit.repeat(16))));
  await Promise.all([setSystem(left, '1'), setSystem(right, '2')]);
  const apart = await until('the repair after the cut', async () => (await isRing(left)) && isRing(right));
  console.log(`cut: two rings of ${left.length} and ${right.length} nodes after ${apart}`);
  await setSystem(right, '1');
  console.log(`merge: one ring of ${nodes.length} nodes after ${await until('the merge', () => isRing(nodes))}`);
}

const { userLimits } = process.report.getReport() as { userLimits?: { open_files: { soft: number | 'unlimited' } } };
const filesMax = userLimits?.open_files.soft;
if (typeof filesMax === 'number' && filesMax < filesNeeded) {
  console.error(`This process may open ${filesMax} files. Raise the limit with: ulimit -n ${filesNeeded}`);
  process.exit(1);
}

const folder = mkdtempSync(join(tmpdir(), 'selfman-overlay-'));
const nodes: Node[] = [];
try {
  const startMs = performance.now();
  for (let i = 0; i < nodeCount; i++) {
    // The first node starts the ring. Each other one joins through an earlier node.
    const peers = i === 0 ? [] : [anyOf(nodes).address, nodes[0]!.address];
    const options = { data: join(folder, `n${i}`), name: `n${i}`, listen: '127.0.0.1:0', peers };
    const node = must(await startProgram(OverlayNode, options));
    void node.halted.then(({ error }) => Promise.reject(error));
    nodes.push(node);
  }
  await until('the start of the ring', () => isRing(nodes));
  console.log(`ring: ${nodes.length} nodes in order after ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
  await estimateSize(nodes);
  await lookUp(nodes);
  await queryRange(nodes);
  await queryArea(nodes);
  await cutAndMerge(nodes);
  await lookUp(nodes);
} finally {
  await Promise.all(nodes.map((node) => node.stop()));
  rmSync(folder, { recursive: true, force: true });
}
