import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../foundation/base/index.ts';
import type { Checks } from './checks.ts';
import { Commands, type Outcome } from './commands.ts';
import type { HostingWorld } from './hostingWorld.ts';
import { commandPauseMsMax, operatorCount, patienceMsMax, rewindMsMax } from './limits.ts';

export const commandNames = ['deploy', 'secrets', 'rollback', 'stop', 'start', 'restart', 'scale', 'restore'] as const;
export type CommandName = (typeof commandNames)[number];

/** Operators who do not know of each other, and so overlap, repeat and interrupt their commands. */
export class Operators {
  /** The commands that were in progress at the same time, such as `deploy restore`. Each pair is sorted. */
  readonly overlaps = new Set<string>();
  readonly #world: HostingWorld;
  readonly #checks: Checks;
  readonly #random: Random;
  readonly #running = new Map<string, CommandName>();
  /** The schema of the last commit of the application. */
  #schema = 1;

  constructor(world: HostingWorld, checks: Checks) {
    this.#world = world;
    this.#checks = checks;
    this.#random = world.random.fork();
  }

  /** Begins commands until `endMs` of the monotonic clock, and resolves when the last one has ended. */
  async work(allowed: readonly CommandName[], endMs: number): Promise<void> {
    const names = Array.from({ length: operatorCount }, (_, i) => `operator-${i + 1}`);

    await Promise.all(
      names.map(async (operator) => {
        while (performance.now() < endMs) {
          await this.#pause();
          await this.#run(operator, this.#random.pick(allowed));
        }
      }),
    );
  }

  /** Often ends in the moment in which the other operator acts, as when two jobs of CI begin together. */
  #pause(): Promise<void> {
    const beatMs = commandPauseMsMax - (performance.now() % commandPauseMsMax);

    return pause(this.#random.chance(0.5) ? beatMs : this.#random.below(commandPauseMsMax));
  }

  async #run(operator: string, name: CommandName): Promise<void> {
    const { log } = this.#world;
    for (const other of this.#running.values()) this.overlaps.add([name, other].sort().join(' '));

    this.#running.set(operator, name);
    log.note(operator, 'command', name);

    const outcome = await this.#outcomeOf(name, new Commands(this.#world, this.#random.below(patienceMsMax)));
    this.#running.delete(operator);
    log.note(operator, 'outcome', `${name}: ${Object.values(outcome).join(', ')}`);
  }

  #outcomeOf(name: CommandName, commands: Commands): Promise<Outcome> {
    const random = this.#random;

    switch (name) {
      case 'deploy':
        if (random.chance(0.6)) this.#schema++;
        return this.#checks.allowStart(() => commands.deploy({ schema: this.#schema, isFaulty: random.chance(0.2) }));
      case 'start':
        return this.#checks.allowStart(() => commands.change(name));
      case 'stop':
      case 'restart':
        return commands.change(name);
      case 'secrets':
        return commands.setSecret(random.hex(4));
      case 'rollback':
        return commands.rollback();
      case 'scale':
        return commands.scale(random.between(1, 3));
      case 'restore':
        return this.#restore(commands);
    }
  }

  async #restore(commands: Commands): Promise<Outcome> {
    let id: string | undefined;
    const outcome = await commands.restore(Date.now() - this.#random.below(rewindMsMax), (begun) => {
      id = begun;
    });
    if (outcome.kind === 'failed') this.#checks.onRestoreFailed(id!);

    return outcome;
  }
}
