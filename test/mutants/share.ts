/** The mutants of this run: all of them, or every sixth one if `MUTANT_SIXTH` is 0 to 5. Never none. */
export function shareOf<T>(all: readonly T[]): readonly T[] {
  const sixth = process.env['MUTANT_SIXTH'];
  return sixth === undefined ? all : all.filter((_, i) => i % 6 === Number(sixth) % all.length);
}
