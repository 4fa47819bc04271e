/** The mutants of this run: all of them, or every twelfth one if `MUTANT_SHARE` is 0 to 11. Never none. */
export function shareOf<T>(all: readonly T[]): readonly T[] {
  const share = process.env['MUTANT_SHARE'];
  return share === undefined ? all : all.filter((_, i) => i % 12 === Number(share) % all.length);
}
