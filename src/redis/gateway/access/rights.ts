import { type Key, keyAfter, prefixRange, type Range } from '../../../foundation/base/index.ts';
import { appKeyPrefix, callChannelPrefix } from '../../../store/command/index.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { Glob } from '../protocol/glob.ts';
import { kindOf, nameOf, spaceOf, type Topic } from '../pubsub/topics.ts';
import { categoriesOf, ruleNameOf } from './commandCategories.ts';
import type { User } from './user.ts';

/** The size limit of the cache of decisions. A client can invent any number of subcommands. */
const knownMax = 1_024;
const ownClientCommands: ReadonlySet<string> = new Set(['client|list', 'client|unblock']);

/** The permissions of a user. Each change of the user creates a new object. */
export class Rights {
  readonly user: User;
  readonly #patterns: readonly Glob[];
  readonly #channels: readonly Glob[];
  readonly mayUseAllKeys: boolean;
  /** Caches the decision for each command, because every request needs one. */
  readonly #known = new Map<string, boolean>();

  constructor(user: User) {
    this.user = user;
    this.mayUseAllKeys = user.keys.includes('*');
    this.#patterns = user.keys.flatMap((pattern) => Glob.of(pattern) ?? []);
    this.#channels = user.channels.flatMap((pattern) => Glob.of(pattern) ?? []);
  }

  /** `part`: the second word, which matters for commands that have subcommands. */
  mayRun(entry: CommandEntry, part: string): boolean {
    const name = ruleNameOf(entry, part);
    const known = this.#known.get(name);
    if (known !== undefined) return known;

    const names = [entry.name, name, ...categoriesOf(entry, part).map((category) => `@${category}`)];
    const mayRun = this.#decide(new Set(names));
    if (this.#known.size < knownMax) this.#known.set(name, mayRun);
    return mayRun;
  }

  /**
   * Job queues find and unblock their workers with commands that Redis reserves for administrators. A user that may
   * describe its connection may run them on its own clients, unless a rule names and forbids them.
   */
  mayRunOnOwnClients(entry: CommandEntry, part: string): boolean {
    const name = ruleNameOf(entry, part);
    return ownClientCommands.has(name) && this.mayRun(entry, 'info') && !this.user.commands.includes(`-${name}`);
  }

  /** Whether the user may run the commands of a category, on any port. */
  mayDo(category: string): boolean {
    return this.#decide(new Set([`@${category}`]));
  }

  /** The last rule that names one of these decides. */
  #decide(names: ReadonlySet<string>): boolean {
    const isAbout = (rule: string): boolean => rule.endsWith('@all') || names.has(rule.slice(1));
    return this.user.commands.findLast(isAbout)?.startsWith('+') ?? false;
  }

  /** Whether patterns cover all keys of these ranges. A range of more than one key needs a pattern that ends in `*`. */
  mayUse(ranges: readonly Range[]): boolean {
    return this.mayUseAllKeys || ranges.every((range) => this.#covers(range));
  }

  /** For each pattern, the range of the keys that begin with its literal start. */
  get ranges(): readonly Range[] {
    return this.user.keys.map((pattern) => prefixRange(/^[^*?[\\]*/.exec(pattern)![0]));
  }

  mayUseKey(key: Key): boolean {
    return this.mayUseAllKeys || this.#patterns.some((pattern) => pattern.matches(key));
  }

  /** As in Redis, a pattern must be one of the user's patterns literally. */
  mayUseTopic(topic: Topic): boolean {
    const { channels } = this.user;
    const name = nameOf(topic);

    // A message on these channels reads or changes the keys of a component.
    const isOfCalls = kindOf(topic) === 'shard' && spaceOf(topic) === '' && name.startsWith(callChannelPrefix);
    if (isOfCalls && !(this.mayDo('write') && this.mayUse([prefixRange(appKeyPrefix)]))) return false;

    if (channels.includes('*')) return true;
    return kindOf(topic) === 'pattern' ? channels.includes(name) : this.#channels.some((glob) => glob.matches(name));
  }

  #covers({ from, to }: Range): boolean {
    if (to === keyAfter(from)) return this.mayUseKey(from);
    return this.user.keys.some((pattern) => {
      const prefix = /^([^*?[\\]*)\*$/.exec(pattern)?.[1];
      if (prefix === undefined) return false;
      const whole = prefixRange(prefix);
      return from >= whole.from && (whole.to === undefined || (to !== undefined && to <= whole.to));
    });
  }
}
