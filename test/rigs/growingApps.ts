import { Random } from '../../src/foundation/base/index.ts';
import { MemoryWorld, type ModelApp, megabyte, type ObservedMove } from './memoryWorld.ts';

const runSeconds = 3_600;
/** At their largest the applications need this share of what the machines have beyond their own 300 MB. */
const finalShare = 0.7;

export interface GrowthOutcome {
  readonly kills: number;
  readonly moves: number;
  /** The moves after which the same service went back from the target to its source. */
  readonly undone: number;
}

/** Runs an hour of three to five machines of 1 to 8 GB, in which a third of the applications grow to many times their size. */
export function runGrowingApps(seed: number, mayRelieve: boolean): GrowthOutcome {
  const random = new Random(seed);
  const between = (least: number, most: number): number => least + random.fraction() * (most - least);

  const sizes = Array.from({ length: Math.floor(between(3, 6)) }, () => 1_024 * 2 ** Math.floor(between(0, 4)));
  const world = new MemoryWorld(Object.fromEntries(sizes.map((size, i) => ['abcde'[i], size])));
  world.mayRelieve = mayRelieve;

  let leftMegabytes = finalShare * sizes.reduce((sum, size) => sum + size - 300, 0);
  for (let number = 0; number < 40; number++) {
    const first = between(30, 150);
    const last = random.fraction() < 1 / 3 ? between(first, 0.3 * Math.max(...sizes)) : first;
    const instances = random.fraction() < 0.3 ? 2 : 1;
    if (instances * last > leftMegabytes) continue;

    leftMegabytes -= instances * last;
    const curve = { first, last, fromSecond: between(600, 2_000), seconds: between(180, 1_500), phase: between(0, 7) };
    world.deploy({
      name: `app${number}`,
      instances,
      isWorker: instances === 1 && random.fraction() < 0.5,
      bytesAt: growthOf(curve),
    });
    world.run(10);
  }

  world.run(runSeconds - world.nowMs / 1_000);
  return {
    kills: world.kills,
    moves: world.moves.length,
    undone: world.moves.filter((move) => isUndone(move, world)).length,
  };
}

/** A straight rise, with waves of 5%. */
function growthOf(curve: Record<'first' | 'last' | 'fromSecond' | 'seconds' | 'phase', number>): ModelApp['bytesAt'] {
  const { first, last, fromSecond, seconds, phase } = curve;

  return (second) => {
    const progress = Math.min(1, Math.max(0, (second - fromSecond) / seconds));
    return (first + progress * (last - first)) * (1 + 0.05 * Math.sin(phase + second / 20)) * megabyte;
  };
}

/** Other loops may undo a move too, so the final placement counts as well. */
function isUndone({ app, from, to, atMs }: ObservedMove, world: MemoryWorld): boolean {
  const later = world.moves.filter((move) => move.app === app && move.atMs > atMs);
  if (later.length > 0) return later.some((move) => move.to === from);

  return atMs < world.nowMs - 60_000 && !world.peersOf(app).includes(to);
}
