/*
 * Options of version 0.1, for programs written with them: `isDown` is now `reverse`, and `staleMs` is `maxStalenessMs`.
 */

interface RenamedOptions {
  readonly reverse?: boolean;
  readonly isDown?: boolean;
  readonly maxStalenessMs?: number;
  readonly staleMs?: number;
}

/** The same options under their current names. If an option is given under both names, the current one counts. */
export function currentNames<T extends RenamedOptions>(options: T): T {
  const { isDown, staleMs } = options;
  if (isDown === undefined && staleMs === undefined) return options;
  const { reverse = isDown, maxStalenessMs = staleMs } = options;
  return { ...options, reverse, maxStalenessMs };
}
