import { limits } from '../limits.ts';
import { capitalize } from '../titles.ts';
import type { Links } from './links.ts';

/** Longer words are indexed and searched by their beginning. */
const wordPattern = /([\p{L}\p{N}\p{M}]{1,24})[\p{L}\p{N}\p{M}]*/gu;
/** Scripts without spaces between words are indexed character by character. */
const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/gu;

/** One index maps terms to pages. It serves search, backlinks, categories and the list of all pages. */
export const term = {
  anyPage: 'page',
  word: (word: string): string => `w:${word}`,
  titlePrefix: (prefix: string): string => `t:${prefix}`,
  link: (title: string): string => `l:${capitalize(title)}`,
  category: (name: string): string => `c:${capitalize(name)}`,
};

/** Returns the first `limit` distinct words, in lower case. */
export function wordsOf(text: string, limit: number): string[] {
  const words = new Set<string>();
  for (const match of text.normalize('NFC').toLowerCase().replace(unspaced, ' $& ').matchAll(wordPattern)) {
    if (words.add(match[1]!).size === limit) break;
  }
  return [...words];
}

export function termsOf(title: string, text: string, { links, categories }: Links): string[] {
  const max = limits.indexedTerms;
  const prefixesOf = (word: string) => [...word].map((_, i, letters) => letters.slice(0, i + 1).join(''));
  const terms = [
    term.anyPage,
    ...wordsOf(title, max).flatMap(prefixesOf).map(term.titlePrefix),
    ...wordsOf(`${title} ${text}`, max).map(term.word),
    ...[...links].slice(0, max).map(term.link),
    ...[...categories].slice(0, max).map(term.category),
  ];
  return [...new Set(terms)];
}
