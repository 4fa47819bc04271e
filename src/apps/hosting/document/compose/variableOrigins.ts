import type { AppSetup } from '../../../../management/httpApi/index.ts';
import { type LocalVariable, type LocalVariables, localVariablesName, type Span } from '../../index.ts';
import { textLengthMax } from '../limits.ts';
import { membersOf, type Setting, secretMark, type VariableUse } from './model/setting.ts';
import type { Draft } from './service/draft.ts';

/** The plan depends on the values of these, so a change needs a deployment. */
const routingVariables = /^(SERVICE_(URL|FQDN)_|VIRTUAL_|NETWORK_ACCESS$)/;
const storeVariables = /^(POSTGRES|PG|REDIS|VALKEY|LANG$|LC_|TZ$)/;

/** Where the variables of a project come from, and where their values go. */
export class VariableOrigins {
  readonly #drafts: readonly Draft[];
  readonly #uses = new Map<string, VariableUse[]>();
  readonly #ofEnvFiles = new Set<string>();
  /** The uses whose places in the values of the release are known. */
  readonly #located = new Set<VariableUse>();
  readonly #spans: Record<string, readonly Span[]> = {};

  /** `uses`: all references of one reading. */
  constructor(model: Setting, drafts: readonly Draft[], uses: readonly VariableUse[]) {
    this.#drafts = drafts;

    // An extension counts where an alias repeats it.
    const extensions = membersOf(model).filter(({ key }) => key.startsWith('x-'));
    const unused = new Set(extensions.flatMap(usesBelow));
    for (const use of uses) if (!unused.has(use)) this.#add(use);

    for (const draft of drafts) for (const setting of draft.environment.values()) this.#locate(setting, draft);
  }

  /** The value that tells the peers of the local variables. It leaves out what does not fit. */
  get values(): Readonly<Record<string, string>> {
    const variables = this.#variables;
    const forms: readonly LocalVariables[] = [
      { variables, spans: this.#spans },
      { variables: variables.map((one) => ({ ...one, isChangeable: false })), spans: {} },
    ];
    const text = forms.map((form) => JSON.stringify(form)).find(({ length }) => length <= textLengthMax);

    return variables.length === 0 || text === undefined ? {} : { [localVariablesName]: text };
  }

  /** Returns the variables with a value in the live release that would be empty, missing, or back at their default. */
  lostSince({ localVariables = [] }: AppSetup): readonly string[] {
    const isLost = (name: string, wasOfEnvFile: boolean): boolean => {
      const uses = this.#uses.get(name) ?? [];
      const isStillGiven = this.#drafts.some(({ environment }) => environment.get(name)?.text);
      if (wasOfEnvFile && !isStillGiven) return true;

      return uses.length > 0 && uses.every(({ hasValue }) => !hasValue);
    };

    return localVariables.filter(({ name, isOfEnvFile }) => isLost(name, isOfEnvFile)).map(({ name }) => name);
  }

  /** Returns warnings of secrets that do not count, and of variables that return to their defaults. */
  notesFor({ secrets, localVariables = [] }: AppSetup): readonly string[] {
    const overriding = this.#variables.filter(({ name }) => secrets.includes(name));
    const defaulted = localVariables.filter(({ name }) =>
      this.#uses.get(name)?.every(({ hasValue, hasFallback }) => !hasValue && hasFallback),
    );

    return [
      ...overriding.map(
        ({ name, source }) => `warning: ${name} comes from ${source}, and not from the secret of that name`,
      ),
      ...defaulted.map(({ name }) => `warning: ${name} has a value in the live release, and now gets its default`),
    ];
  }

  get #variables(): readonly LocalVariable[] {
    return [...this.#uses].flatMap(([name, uses]) => {
      const local = uses.filter(({ source }) => source !== undefined);
      if (local.length === 0) return [];

      return {
        name,
        source: local[0]!.source!,
        hasValue: local.some(({ hasValue }) => hasValue),
        isOfEnvFile: this.#ofEnvFiles.has(name),
        isChangeable: local.every((use) => this.#located.has(use)),
      };
    });
  }

  #add(use: VariableUse): void {
    const known = this.#uses.get(use.name);

    if (known === undefined) this.#uses.set(use.name, [use]);
    else known.push(use);
  }

  /** Finds the local values in one entry of `environment` or `env_file`. */
  #locate(setting: Setting, { service }: Draft): void {
    const { key, text = '', envFile, textOffset = 0 } = setting;
    const uses = envFile === undefined ? (setting.uses ?? []) : [this.#addFromFile(key, text, envFile)];

    const isStore = service.replacement !== undefined || service.mayBeDatabase;
    const isDeciding = routingVariables.test(key) || (isStore && storeVariables.test(key));
    const [, value] = /^\$\{(\w+)\}$/.exec(service.environment[key] ?? '') ?? [];
    if (isDeciding || value === undefined || text.includes(secretMark)) return;

    const found = uses.filter(({ spans }) => spans.length > 0 && spans.every(({ start }) => start >= textOffset));
    const spans = found.flatMap((use) => use.spans).map((span) => ({ ...span, start: span.start - textOffset }));
    for (const use of found) this.#located.add(use);
    if (spans.length > 0) this.#spans[value] = spans.sort((a, b) => a.start - b.start);
  }

  #addFromFile(name: string, text: string, source: string): VariableUse {
    const spans = [{ name, start: 0, length: text.length }];
    const use = { name, source, hasValue: text !== '', hasFallback: false, spans };
    this.#add(use);
    this.#ofEnvFiles.add(name);

    return use;
  }
}

function usesBelow(setting: Setting): readonly VariableUse[] {
  return [...(setting.uses ?? []), ...[...(setting.items ?? []), ...membersOf(setting)].flatMap(usesBelow)];
}
