import { expand } from '../../../index.ts';
import { textLengthMax } from '../../limits.ts';
import type { Findings } from './findings.ts';
import { markedSecret, type Place, type Setting } from './setting.ts';

export interface VariablesHost {
  readonly findings: Findings;
  /** The names of the application's secrets. */
  readonly secrets: readonly string[];
  /** Returns the value that Selfman gives a variable that has no other. `hasDefault`: this reference has one. */
  supply(name: string, hasDefault: boolean): string | undefined;
  /** Collects the variables without a value, each with the first place that has no default for it. */
  readonly unset: Map<string, Place | undefined>;
}

/** Some templates for Coolify name a service with a dash this way. */
const dashedSitePattern = /\$\{SERVICE_(URL|FQDN)_\w{1,64}-[A-Z][A-Z\d_-]{0,64}\}/;

/** The values for interpolation. An earlier source wins, and the secrets of the application come last. */
export class Variables {
  readonly #sources: readonly ReadonlyMap<string, string>[];
  readonly #host: VariablesHost;

  constructor(sources: readonly ReadonlyMap<string, string>[], host: VariablesHost) {
    this.#sources = sources;
    this.#host = host;
  }

  with(source: ReadonlyMap<string, string>): Variables {
    return new Variables([...this.#sources, source], this.#host);
  }

  local(name: string): string | undefined {
    return this.#sources.find((source) => source.has(name))?.get(name);
  }

  /** `neededAt`: the place for a warning if it has no value. */
  get(name: string, neededAt?: Place, hasDefault = false): string | undefined {
    const { secrets, supply, unset } = this.#host;
    const value = this.local(name) ?? (secrets.includes(name) ? markedSecret(name) : supply(name, hasDefault));
    if (value === undefined) unset.set(name, unset.get(name) ?? neededAt);

    return value;
  }

  interpolate(written: string, place: Place): Pick<Setting, 'text' | 'isPrivate'> {
    let isPrivate = false;
    let length = 0;
    const result = expand(written, (name, isOptional) => {
      const value = this.get(name, isOptional ? undefined : place, isOptional);
      isPrivate ||= Boolean(this.local(name));
      length += value?.length ?? 0;
      return length > textLengthMax ? '' : value;
    });

    const { findings } = this.#host;
    const [dashed] = dashedSitePattern.exec(written) ?? [];
    if (dashed) findings.note({ place }, `warning: in ${dashed}, the dash begins a default value. Use an underscore`);

    if (length > textLengthMax) findings.report({ place }, `The variables have more than ${textLengthMax} characters.`);
    if (!result.ok) findings.report({ place }, `Cannot replace the variables: ${result.error.replace(/\.$/, '')}.`);
    return { text: result.ok ? result.value : '', isPrivate };
  }
}
