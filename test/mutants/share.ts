/** The mutants of this run: all of them, or every third one if `MUTANT_THIRD` is 0, 1 or 2. */
export function shareOf<T>(all: readonly T[]): readonly T[] {
  const third = process.env['MUTANT_THIRD'];
  return third === undefined ? all : all.filter((_, i) => i % 3 === Number(third));
}
