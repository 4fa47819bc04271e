/** The text of a table. Each column is as wide as its longest cell. */
export function table(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const all = [titles, ...rows];
  const widths = titles.map((_, column) => Math.max(...all.map((row) => (row[column] ?? '').length)));
  return all
    .map((row) =>
      row
        .map((text, column) => text.padEnd(widths[column]!))
        .join('  ')
        .trimEnd(),
    )
    .join('\n');
}

export { size } from '../../management/httpApi/index.ts';

/** Returns a number with its noun, such as `1 file` or `2 files`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Prints a value for programs. */
export function printJson(value: unknown): void {
  console.log(printableJson(value, 2));
}

/** JSON that also escapes the characters above ASCII that control a terminal or the direction of text. */
export function printableJson(value: unknown, indent = 0): string {
  const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const json = String(JSON.stringify(value, undefined, indent));
  return json.replace(/[\x7f-\x9f\p{Cf}\p{Zl}\p{Zp}]/gu, (found) => found.split('').map(escaped).join(''));
}

/** Returns a time such as `2026-12-21 03:00 UTC`. */
export function timeText(atMs: number): string {
  return `${new Date(atMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

const shownBorderLengthMax = 60;

/** The keys of a cell. A border may have 1,024 bytes, and `--json` has all of them. */
export function keyRange(from: string, to: string | null | undefined): string {
  const shown = (border: string): string =>
    border.length > shownBorderLengthMax ? `${border.slice(0, shownBorderLengthMax)}…` : border;

  return `${shown(from || 'lowest')} .. ${shown(to ?? 'highest')}`;
}
