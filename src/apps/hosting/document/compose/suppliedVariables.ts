import { shapeOfVariable } from '../../index.ts';
import { markedSecret } from './model/setting.ts';
import { siteAddressOf } from './routing/siteVariables.ts';
import type { Draft } from './service/draft.ts';
import { httpHintPattern } from './service/processKeys.ts';

/** The result of an earlier reading of the same project. */
export interface EarlierReading {
  readonly drafts: readonly Draft[];
  readonly supplied: SuppliedVariables;
}

/** The values of Coolify's variables in one reading of a project. */
export class SuppliedVariables {
  /** The variables of sites that have no domain. */
  readonly unnamedSites = new Set<string>();
  /** By `subjectOf`: the variables with a reference that has no default, and with one that has. */
  readonly #needed = new Set<string>();
  readonly #defaulted = new Set<string>();
  readonly #earlier: EarlierReading | undefined;

  constructor(earlier: EarlierReading | undefined) {
    this.#earlier = earlier;
  }

  /** The addresses of sites follow from the services, and all references to a variable must get the same value. */
  get needsSecondReading(): boolean {
    return this.unnamedSites.size > 0 || [...this.#defaulted].some((subject) => this.#needed.has(subject));
  }

  valueFor(variable: string, hasDefault: boolean): string | undefined {
    const isSite = httpHintPattern.test(variable);
    const shape = shapeOfVariable(variable);
    if (!isSite && shape === undefined) return undefined;

    // Other projects have variables such as SERVICE_USER_ID. A default password is known to everyone.
    if ((isSite || shape?.kind === 'name') && this.#keepsDefault(subjectOf(variable), hasDefault)) return undefined;

    return isSite ? this.#addressOf(variable) : markedSecret(variable);
  }

  #keepsDefault(subject: string, hasDefault: boolean): boolean {
    (hasDefault ? this.#defaulted : this.#needed).add(subject);

    return hasDefault && !this.#isNeededElsewhere(subject);
  }

  #isNeededElsewhere(subject: string): boolean {
    if (this.#earlier === undefined) return false;

    return this.#earlier.supplied.#needed.has(subject);
  }

  #addressOf(variable: string): string {
    const address = siteAddressOf(variable, this.#earlier?.drafts ?? []);
    if (address === undefined) this.unnamedSites.add(variable);

    return address ?? (variable.startsWith('SERVICE_URL') ? 'http://localhost' : 'localhost');
  }
}

/** All variables of one site go together. */
function subjectOf(variable: string): string {
  return httpHintPattern.exec(variable)?.groups?.['site'] ?? variable;
}
