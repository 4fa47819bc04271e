import { slowMsMax } from '../limits.ts';

type StartCommand = 'start' | 'deploy';

/** The commands in progress that may start `shop`. */
export class StartCommands {
  readonly #counts = { start: 0, deploy: 0 };

  has(name: StartCommand): boolean {
    return this.#counts[name] > 0;
  }

  /** Runs such a command. After an error its write may still be on the way. */
  async allow<T extends { readonly kind: string }>(name: StartCommand, command: () => Promise<T>): Promise<T> {
    this.#counts[name]++;
    const outcome = await command();
    setTimeout(() => this.#counts[name]--, outcome.kind === 'done' ? 0 : slowMsMax);

    return outcome;
  }
}
