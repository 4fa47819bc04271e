import { sized } from '../fixtures/size.ts';
import type { Mutation } from './workshop.ts';

/** Returns all mutants at the large size. The small size has the first one of each folder that lies `depth` below `src`. */
export function sampleOf<T extends Mutation>(mutants: readonly T[], depth: number): readonly T[] {
  const folders = mutants.map(({ file }) => file.split('/').slice(0, -1).slice(0, depth).join('/'));

  return sized({ small: mutants.filter((_, i) => folders.indexOf(folders[i]!) === i), large: mutants });
}
