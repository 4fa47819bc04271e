import { readFileSync, statSync } from 'node:fs';

/** The text of the file in `--ca`. Warns if all users of the machine can read it. */
export function readAuthorityFile(path: string): string {
  const text = readFileSync(path, 'utf8');
  const found = statSync(path);
  if (found.isFile() && (found.mode & 0o004) !== 0)
    console.error(
      `Warning: every user of this machine can read ${path}, and can join the system with it. Run: chmod 600 ${path}`,
    );
  return text;
}
