import { attempt } from '../../../../../foundation/base/index.ts';
import { expandWord, type Variables } from './expansion.ts';
import { type Instruction, wordsOf } from './instructions.ts';

/** A URL, an escape, or a class of characters that `wildcardPattern` does not read. */
const unknownPattern = /:\/\/|\\|\[(?!\^?[\w.-]+\])/;

/** Leaves out the sources with wildcards that match no file: Docker copies nothing for them, and `buildah` fails. */
export function withoutEmptySources(
  step: Instruction,
  variables: Variables,
  hasMatch: (pattern: string) => boolean,
): readonly Instruction[] {
  const { keyword, flags, rest } = step;
  const readsContext = ['COPY', 'ADD'].includes(keyword) && !flags.some((flag) => /^--(from|parents)/.test(flag));
  if (!readsContext) return [step];

  const list: unknown = attempt(() => JSON.parse(rest));
  const words = Array.isArray(list) ? list.map(String) : wordsOf(rest);
  const isEmpty = (source: string): boolean =>
    /[*?[]/.test(source) && !unknownPattern.test(source) && !hasMatch(source);

  const kept = words.filter(
    (word, index) => index === words.length - 1 || word.includes('\\') || !isEmpty(expandWord(word, variables)),
  );
  if (kept.length === words.length) return [step];

  return kept.length === 1 ? [] : [{ ...step, rest: Array.isArray(list) ? JSON.stringify(kept) : kept.join(' ') }];
}
