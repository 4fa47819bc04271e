/** The version in package.json. It is repeated here because a bundled program has no package.json. */
export const version = '0.7.0';

/** Compares the numbers of two versions, without endings such as `-rc.1`. */
export function isOlder(one: string, other: string): boolean {
  const numbersOf = (text: string): number[] => text.split(/\D/, 3).map(Number);
  const differences = numbersOf(one).map((number, i) => number - numbersOf(other)[i]!);

  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
