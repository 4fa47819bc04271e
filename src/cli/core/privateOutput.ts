import { fchmodSync, fstatSync } from 'node:fs';

/** Closes standard output to other users if it is a file. The shell has created it, usually readable for all. */
export function makeOutputPrivate(): void {
  try {
    if (fstatSync(process.stdout.fd).isFile()) fchmodSync(process.stdout.fd, 0o600);
  } catch {
    // The file belongs to another user, who has chosen its mode, or its file system has no modes.
  }
}
