import type { CommandEntry } from '../commandEntry.ts';
import { calledNamesMax } from '../limits.ts';
import type { Request } from '../protocol/request.ts';

/** A command, with what scripts must know of its flags. */
export interface CalledCommand {
  readonly entry: CommandEntry;
  readonly isForbidden: boolean;
  readonly isWrite: boolean;
}

/** Finds commands by their names as scripts spell them. Those are constants, so one lookup does all. */
export class CalledCommands {
  readonly #commands: ReadonlyMap<string, CommandEntry>;
  readonly #bySpelling = new Map<string, CalledCommand>();

  constructor(commands: ReadonlyMap<string, CommandEntry>) {
    this.#commands = commands;
  }

  find(request: Request): CalledCommand | undefined {
    const spelling = request.key(0);
    const known = this.#bySpelling.get(spelling);
    if (known !== undefined) return known;

    const entry = this.#commands.get(request.word(0));
    if (entry === undefined) return undefined;

    const { flags, name } = entry;
    const isForbidden = flags.includes('noscript') || name === 'selfman';
    const called = { entry, isForbidden, isWrite: flags.includes('write') || name.endsWith('publish') };

    if (this.#bySpelling.size >= calledNamesMax) this.#bySpelling.clear();
    this.#bySpelling.set(spelling, called);
    return called;
  }
}
