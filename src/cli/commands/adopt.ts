import { adoptFolder } from '../../peer/process/index.ts';
import { Exit } from '../core/exit.ts';

interface AdoptFlags {
  readonly originalIsGone?: boolean;
}

/** Marks a folder that its peer takes for a copy as the original. */
export function adopt(folder: string, { originalIsGone }: AdoptFlags): void {
  if (!originalIsGone) {
    throw new Exit(
      2,
      'Adopt only the newest folder of a peer, and never start another copy of it again. Otherwise acknowledged ' +
        'writes are lost. To confirm both, add --original-is-gone.',
    );
  }
  const name = adoptFolder(folder);
  if (!name.ok) throw new Exit(1, `${name.error}.`);
  console.log(`${folder} is now the folder of peer ${name.value}. Start it with selfman start.`);
}
