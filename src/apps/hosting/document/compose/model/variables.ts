import { expand, type Span } from '../../../index.ts';
import { textLengthMax } from '../../limits.ts';
import type { Findings } from './findings.ts';
import { markedSecret, type Place, type Setting, secretMark, type VariableUse } from './setting.ts';

export interface VariablesHost {
  readonly findings: Findings;
  /** The names of the application's secrets. */
  readonly secrets: readonly string[];
  /** Returns the value that Selfman gives a variable that has no other. `hasDefault`: this reference has one. */
  supply(name: string, hasDefault: boolean): string | undefined;
  /** Collects the variables without a value, each with the first place that has no default for it. */
  readonly unset: Map<string, Place | undefined>;
  /** Collects all references. */
  readonly uses: VariableUse[];
}

/** Some templates for Coolify name a service with a dash this way. */
const dashedSitePattern = /\$\{SERVICE_(URL|FQDN)_\w{1,64}-[A-Z][A-Z\d_-]{0,64}\}/;

/** Values by their names. `origin` is missing if Selfman has set them. */
export interface VariableSource {
  readonly values: ReadonlyMap<string, string>;
  readonly origin?: string | undefined;
}

/** The values for interpolation. An earlier source wins, and the secrets of the application come last. */
export class Variables {
  readonly #sources: readonly VariableSource[];
  readonly #host: VariablesHost;

  constructor(sources: readonly VariableSource[], host: VariablesHost) {
    this.#sources = sources;
    this.#host = host;
  }

  /** `origin`: their file, as messages name it. */
  with(values: ReadonlyMap<string, string>, origin?: string): Variables {
    return new Variables([...this.#sources, { values, origin }], this.#host);
  }

  local(name: string): string | undefined {
    return this.#sourceOf(name)?.values.get(name);
  }

  /** Returns a variable that is used by its name alone. Its text is undefined if it has no value. */
  get(name: string): Pick<Setting, 'text' | 'uses'> {
    const text = this.#lookUp(name, undefined, false);
    const spans = [{ name, start: 0, length: text?.length ?? 0 }];

    return { text, uses: [this.#noted({ name, hasValue: Boolean(text), hasFallback: false, spans })] };
  }

  interpolate(written: string, place: Place): Pick<Setting, 'text' | 'isPrivate' | 'uses'> {
    const used = new Map<string, Omit<VariableUse, 'source' | 'spans'>>();
    let isPrivate = false;
    let length = 0;
    const result = expand(written, (name, isOptional) => {
      const value = this.#lookUp(name, isOptional ? undefined : place, isOptional);
      const hasFallback = isOptional && !written.includes(`{${name}:-}`) && !written.includes(`{${name}-}`);
      used.set(name, {
        name,
        hasValue: Boolean(value),
        hasFallback: hasFallback && used.get(name)?.hasFallback !== false,
      });

      isPrivate ||= Boolean(this.local(name));
      length += value?.length ?? 0;
      return length > textLengthMax ? '' : value;
    });

    const { findings } = this.#host;
    const [dashed] = dashedSitePattern.exec(written) ?? [];
    if (dashed) findings.note({ place }, `warning: in ${dashed}, the dash begins a default value. Use an underscore`);

    if (length > textLengthMax) findings.report({ place }, `The variables have more than ${textLengthMax} characters.`);
    if (!result.ok) findings.report({ place }, `Cannot replace the variables: ${result.error.replace(/\.$/, '')}.`);

    const text = result.ok ? result.value : '';
    const spans = isPrivate && !text.includes(secretMark) ? this.#spansIn(written) : [];
    const uses = [...used.values()].map((use) =>
      this.#noted({ ...use, spans: spans.filter(({ name }) => name === use.name) }),
    );
    return { text, isPrivate, uses };
  }

  #sourceOf(name: string): VariableSource | undefined {
    return this.#sources.find(({ values }) => values.has(name));
  }

  /** `neededAt`: the place for a warning if it has no value. */
  #lookUp(name: string, neededAt: Place | undefined, hasDefault: boolean): string | undefined {
    const { secrets, supply, unset } = this.#host;
    const value = this.local(name) ?? (secrets.includes(name) ? markedSecret(name) : supply(name, hasDefault));
    if (value === undefined) unset.set(name, unset.get(name) ?? neededAt);

    return value;
  }

  #noted(use: Omit<VariableUse, 'source'>): VariableUse {
    const whole = { ...use, source: this.#sourceOf(use.name)?.origin };
    this.#host.uses.push(whole);

    return whole;
  }

  /** Finds the places of local values in a text without secrets, by interpolating it again with marks for them. */
  #spansIn(written: string): readonly Span[] {
    const marked = expand(written, (name, isOptional) =>
      this.local(name) ? markedSecret(name) : this.#lookUp(name, undefined, isOptional),
    );
    const spans: Span[] = [];
    let start = 0;

    for (const [index, piece] of (marked.ok ? marked.value : '').split(secretMark).entries()) {
      const isName = index % 2 === 1;
      const length = isName ? (this.local(piece)?.length ?? 0) : piece.length;
      if (isName) spans.push({ name: piece, start, length });
      start += length;
    }

    return spans;
  }
}
