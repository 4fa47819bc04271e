/** A character that word processors and web pages put in place of a plain one. */
interface Lookalike {
  readonly characters: RegExp;
  readonly plain: string;
  readonly problem: string;
}

const lookalikes: readonly Lookalike[] = [
  { characters: /[\u201c-\u201f\u00ab\u00bb]/, plain: '"', problem: 'This is a curly quote. Use " or no quotes.' },
  { characters: /[\u2018-\u201b]/, plain: "'", problem: "This is a curly quote. Use ' or no quotes." },
  {
    characters: /[\u00a0\u2000-\u200a\u202f\u3000]/,
    plain: ' ',
    problem: 'This is a non-breaking or typographic space. Use a plain space.',
  },
  { characters: /[\u200b\u2060\ufeff]/, plain: ' ', problem: 'This is an invisible character. Remove it.' },
  { characters: /[\u2010-\u2015\u2212]/, plain: '-', problem: 'This is a typographic dash. Use -.' },
  { characters: /\uff1a/, plain: ':', problem: 'This is a full-width colon. Use : and a space.' },
];

/**
 * The text with plain characters, of the same length, and the first lookalike of each kind in each line. Comments stay
 * as they are. `at` is an offset in the text.
 */
export function withoutLookalikes(text: string): {
  readonly plain: string;
  readonly found: readonly { readonly at: number; readonly problem: string }[];
} {
  const found: { at: number; problem: string }[] = [];
  const inLine = new Set<Lookalike>();
  const plain = text.replace(/(?<=^|\s)#.*|[^ -~]/g, (match, at: number) => {
    if (match === '\n') inLine.clear();
    const lookalike = match.length === 1 ? lookalikes.find(({ characters }) => characters.test(match)) : undefined;
    if (lookalike === undefined) return match;
    if (!inLine.has(lookalike)) found.push({ at, problem: lookalike.problem });
    inLine.add(lookalike);
    return lookalike.plain;
  });
  return { plain, found };
}
