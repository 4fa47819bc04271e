import { Random } from '../../../src/foundation/base/index.ts';
import { branches, leaves, prelude } from './grammar.ts';

export const batchPrograms = 50;

class ProgramWriter {
  private readonly random: Random;
  /** The names of the variables of any type that are in scope. */
  private names = ['a1'];
  /** Names that the current statement declares. They are in scope after it. */
  private declared: string[] = [];

  constructor(random: Random) {
    this.random = random;
  }

  program(): string {
    const parts = Array.from({ length: 4 }, () => `try(function(...) ${this.block(3)} end)`);
    return [
      'count = 0; (function(...)',
      this.expand('local n1, n2, s1, s2, a1, f1 = $i, 2.5, "hello", "a,b", nil, function(x, ...) return ..., x end', 0),
      'local t1, t2 = {1, 2, 3}, {x = 1}',
      ...parts,
      'out(n1, n2, s1, s2, t1, t2) end)(); finish();',
    ].join('\n');
  }

  private block(depth: number): string {
    const names = this.names;
    const declared = this.declared;
    this.declared = [];
    const statements = Array.from({ length: this.random.between(1, 2) }, () => {
      this.names = [...this.names, ...this.declared];
      this.declared = [];
      return `${this.expand(depth < 1 ? 'out($a)' : this.random.pick(branches['S']!), depth - 1)};`;
    });
    this.names = names;
    this.declared = declared;
    return statements.join(this.random.pick([' ', '\n', ' -- note\n']));
  }

  private expand(template: string, depth: number): string {
    return template.replace(/\$(.)/g, (_, kind: string) => this.fill(kind, depth));
  }

  private fill(kind: string, depth: number): string {
    const { random } = this;
    if (kind === '$') return kind;
    if (kind === 'B') return this.block(depth);
    if (kind === 'v') return random.pick(this.names);
    if (kind === 'x') {
      const name = random.pick(leaves['h']!);
      this.declared.push(name);
      return name;
    }
    const list = depth > 0 && random.chance(0.7) ? (branches[kind] ?? leaves[kind]) : leaves[kind];
    return this.expand(random.pick(list!), depth - 1);
  }
}

/** Returns one chunk of `batchPrograms` programs. It returns a line of output for each program. */
export function batchOf(seed: number): string {
  const random = new Random(seed);
  const programs = Array.from({ length: batchPrograms }, () => new ProgramWriter(random).program());
  return `${prelude}${programs.join('\n')}\nreturn table.concat(trace)`;
}
