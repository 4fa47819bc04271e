import { type Field, fields, groups } from './fields.ts';

/** The name of the setting or group that was probably meant; undefined if none is similar. */
export function similarName(name: string): string | undefined {
  return similarTo(name, spellings);
}

/** The name with the most similar spelling; undefined if none is similar. */
export function similarTo(
  name: string,
  spellings: readonly (readonly [name: string, spelling: string])[],
): string | undefined {
  let best: { readonly name: string; readonly distance: number } | undefined;
  for (const [candidate, spelling] of spellings) {
    const distance = distanceWithin(plain(name), plain(spelling));
    if (distance !== undefined && distance < (best?.distance ?? Number.POSITIVE_INFINITY))
      best = { name: candidate, distance };
  }
  return best?.name;
}

/** Each name with its likely variants: the whole name first, then its last part, then its other names. */
const spellings: readonly (readonly [name: string, spelling: string])[] = [
  ...groups.map((name) => [name, name] as const),
  ...Object.values(fields).flatMap((field) => spellingsOf(field).map((spelling) => [field.name, spelling] as const)),
];

function spellingsOf({ name, alsoCalled }: Field): readonly string[] {
  const [group, last] = name.split('.');
  const short = last === undefined ? [group!, ...alsoCalled] : [last, ...alsoCalled];
  return last === undefined ? short : [...short, ...short.map((one) => `${group}.${one}`)];
}

/** `Split_Size` and `splitSize` are `split-size`. */
function plain(name: string): string {
  return name.toLowerCase().replace(/[-_ ]/g, '');
}

/**
 * The number of characters to insert, delete, replace, or swap with the next one, to turn one text into the other;
 * undefined if it is more than a third of them.
 */
function distanceWithin(a: string, b: string): number | undefined {
  const most = Math.floor(Math.max(a.length, b.length) / 3);
  if (Math.abs(a.length - b.length) > most) return undefined;

  const rows = [Array.from({ length: b.length + 1 }, (_, i) => i)];
  for (let i = 1; i <= a.length; i++) {
    const above = rows[i - 1] ?? [];
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = above[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwapped ? rows[i - 2]![j - 2]! + 1 : replaced;
      row.push(Math.min(replaced, swapped, above[j]! + 1, row[j - 1]! + 1));
    }
    rows.push(row);
  }

  const distance = rows[a.length]![b.length]!;
  return distance <= most ? distance : undefined;
}
