import { closeSync, fstatSync, readdirSync } from 'node:fs';

/** Standard input, output and error may be files too. They stay open, so that no other file gets their descriptors. */
const standardMax = 2;

/**
 * LMDB's file descriptors are inherited by child processes. With them, instances could write to the store of their peer
 * despite any isolation.
 */
export function closeInheritedFiles(): void {
  for (const descriptor of readdirSync('/dev/fd').map(Number)) {
    try {
      if (descriptor > standardMax && fstatSync(descriptor).isFile()) closeSync(descriptor);
    } catch {
      // This was the descriptor of the listing itself.
    }
  }
}
