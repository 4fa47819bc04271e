import { posix } from 'node:path';
import { expandWord, type Variables } from './expansion.ts';
import { type Instruction, splitPair, wordsOf } from './instructions.ts';

/** An image or a finished stage. */
export interface Base {
  /** The name under which `buildah` finds it. */
  readonly name: string;
  readonly environment: Variables;
  readonly folder: string;
  readonly user?: string | undefined;
  /** The arguments that a stage has declared. */
  readonly declared?: Variables;
}

/** The variables and the working folder at one point of a stage. */
export class StageScope implements Base {
  readonly name: string;
  readonly environment: Map<string, string>;
  readonly declared: Map<string, string>;
  folder: string;
  user: string | undefined;

  constructor(name: string, base: Base) {
    this.name = name;
    this.environment = new Map(base.environment);
    this.declared = new Map(base.declared);
    this.folder = base.folder;
    this.user = base.user;
  }

  get variables(): Variables {
    return new Map([...this.declared, ...this.environment]);
  }

  /** Handles one word of `ARG`, and returns the name. `given`: by the deployment. `global`: before the first stage. */
  declare(word: string, given: Variables, global: Variables): string {
    const [name, fallback] = splitPair(word);
    const value = given.get(name) ?? (fallback === undefined ? global.get(name) : expandWord(fallback, this.variables));
    if (value !== undefined) this.declared.set(name, value);

    return name;
  }

  follow({ keyword, rest }: Instruction): void {
    const { variables } = this;
    if (keyword === 'WORKDIR') this.folder = posix.resolve('/', this.folder, expandWord(rest, variables));
    if (keyword === 'USER') this.user = expandWord(rest, variables);
    if (keyword !== 'ENV') return;

    const words = wordsOf(rest);
    const pairs = words[0]?.includes('=') ? words : [rest.replace(/\s+/, '=')];
    for (const [name, value = ''] of pairs.map(splitPair)) this.environment.set(name, expandWord(value, variables));
  }
}
