import { diffArrays } from 'diff';

/** Paragraphs that both sides changed in different ways. */
export interface Conflict {
  readonly theirs: string;
  readonly mine: string;
}

export interface Merge {
  /** All changes of both sides. Conflicts are in it with both versions, between marker lines. */
  readonly text: string;
  readonly conflicts: readonly Conflict[];
}

/** A change of one side: `paragraphs` replace those of the base from `start` up to, but not including, `end`. */
interface Hunk {
  readonly side: keyof Conflict;
  readonly start: number;
  end: number;
  paragraphs: string[];
}

const separator = '\n\n';

/** Three-way merge by paragraph. Unlike in diff3, changes of adjacent paragraphs do not conflict. */
export function merge(base: string, theirs: string, mine: string): Merge {
  const original = paragraphsOf(base);
  const hunks = [...hunksOf('theirs', original, theirs), ...hunksOf('mine', original, mine)];
  hunks.sort((a, b) => a.start - b.start || a.end - b.end);
  const parts: string[][] = [];
  const conflicts: Conflict[] = [];
  let position = 0;
  for (const { start, end, members } of groupsOf(hunks)) {
    const sides = [...new Set(members.map(({ side }) => side))];
    const versionOf = (side: keyof Conflict) => apply(original, start, end, members, side);
    const conflict = { theirs: versionOf('theirs').join(separator), mine: versionOf('mine').join(separator) };
    const isConflict = sides.length === 2 && conflict.theirs !== conflict.mine;
    if (isConflict) conflicts.push(conflict);
    parts.push(original.slice(position, start), isConflict ? [marked(conflict)] : versionOf(sides[0]!));
    position = end;
  }
  parts.push(original.slice(position));
  const ending = endingOf(mine) === endingOf(base) ? endingOf(theirs) : endingOf(mine);
  return { text: parts.flat().join(separator) + ending, conflicts };
}

export function marked({ theirs, mine }: Conflict): string {
  return `<<<<<<< saved meanwhile\n${theirs}\n=======\n${mine}\n>>>>>>> your edit`;
}

/** White space at the end is merged separately. Otherwise a new last paragraph would change the one before it. */
function endingOf(text: string): string {
  return text.slice(text.trimEnd().length);
}

function paragraphsOf(text: string): string[] {
  const body = text.trimEnd();
  return body === '' ? [] : body.split(separator);
}

function hunksOf(side: keyof Conflict, original: string[], text: string): Hunk[] {
  const hunks: Hunk[] = [];
  let position = 0;
  for (const { added, removed, value } of diffArrays(original, paragraphsOf(text))) {
    if ((added || removed) && hunks.at(-1)?.end !== position)
      hunks.push({ side, start: position, end: position, paragraphs: [] });
    if (added) hunks.at(-1)!.paragraphs = hunks.at(-1)!.paragraphs.concat(value);
    else position += value.length;
    if (removed) hunks.at(-1)!.end = position;
  }
  return hunks;
}

/** Groups sorted hunks that overlap, or that insert at the same place. */
function groupsOf(hunks: readonly Hunk[]): { start: number; end: number; members: Hunk[] }[] {
  const groups: ReturnType<typeof groupsOf> = [];
  for (const hunk of hunks) {
    const last = groups.at(-1);
    if (last !== undefined && (hunk.start < last.end || hunk.end === last.start)) {
      last.end = Math.max(last.end, hunk.end);
      last.members.push(hunk);
    } else groups.push({ start: hunk.start, end: hunk.end, members: [hunk] });
  }
  return groups;
}

/** Returns one side's version of a part of the base. */
function apply(original: string[], start: number, end: number, hunks: readonly Hunk[], side: keyof Conflict): string[] {
  const parts: string[][] = [];
  let position = start;
  for (const hunk of hunks.filter((one) => one.side === side)) {
    parts.push(original.slice(position, hunk.start), hunk.paragraphs);
    position = hunk.end;
  }
  return [...parts.flat(), ...original.slice(position, end)];
}
