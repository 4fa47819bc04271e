import { shortDigest } from '../../../../hosting/index.ts';
import { digestOf } from '../images/imageStore.ts';
import { expandWord, quoteWord, replacePatterns, type Variables } from './expansion.ts';

/** Gives `buildah` the values of references such as `${VERSION#v}` as plain arguments, which fit within any quotes. */
export class PatternArguments {
  /** They must stand before the step. */
  readonly lines: string[] = [];
  readonly #variables: Variables;

  /** `variables`: their values before the step. */
  constructor(variables: Variables) {
    this.#variables = variables;
  }

  rewrite(text: string): string {
    return replacePatterns(text, (reference) => {
      const value = expandWord(reference, this.#variables);

      // The name makes the value part of the cache key.
      const name = `PATTERN_${shortDigest(digestOf(Buffer.from(value)))}`;
      this.lines.push(`ARG ${name}=${quoteWord(value)}`);
      return `\${${name}}`;
    });
  }
}
