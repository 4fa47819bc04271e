import { featureLevel } from '../../foundation/membership/index.ts';
import type { Applier } from './applier.ts';
import type { Acceptor } from './consensus/acceptor.ts';
import type { Leadership } from './consensus/leadership.ts';
import { levelCheckMs } from './limits.ts';
import type { ReplicaContext } from './replicaContext.ts';

/** Runs on the leader: raises the feature level of its cell when all peers support a higher one. */
export class Upgrade {
  readonly #context: ReplicaContext;
  readonly #acceptor: Acceptor;
  readonly #applier: Applier;
  #checkedMs = 0;

  constructor(context: ReplicaContext, acceptor: Acceptor, applier: Applier) {
    this.#context = context;
    this.#acceptor = acceptor;
    this.#applier = applier;
  }

  tick(leadership: Leadership): void {
    const { world, levels } = this.#context;
    const now = world.clock.monotonicMs();
    if (now - this.#checkedMs < levelCheckMs) return;

    this.#checkedMs = now;
    const { level, stage } = this.#applier.state;
    levels.reached(level);

    // The common level takes a pass over all cells.
    if (level >= featureLevel || levels.isHeld) return;

    const common = this.#context.commonLevel();
    const isQuiet = leadership.isLeading && leadership.stopSign === undefined && stage === undefined;
    if (common <= level || !isQuiet || this.#context.takesNoWrites || !levels.mark(common)) return;

    const { cell } = this.#acceptor.config;
    world.log.note(
      'info',
      'cell',
      () => `cell ${cell}: every peer knows feature level ${common}, which is used from now on`,
    );
    leadership.propose({ kind: 'raise', timeMs: leadership.clock.nowMs, level: common });
  }
}
