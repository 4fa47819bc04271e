import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The fields of a `package.json` that the build reads. */
interface Manifest {
  readonly packageManager?: string;
  readonly scripts?: Readonly<Record<string, string>>;
}

/** Returns an empty text for a missing file. */
export function textAt(path: string): string {
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** Returns an empty manifest for an invalid file: the package manager names the problem, if it reads the file. */
export function manifestAt(path: string): Manifest {
  try {
    return JSON.parse(textAt(path).replace(/^\ufeff/, '')) ?? {};
  } catch {
    return {};
  }
}

/** Returns the paths with a name in the project itself, outside of its packages and hidden folders. */
export function findInProject(name: string, folder = '.'): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name === name) return entry.isSymbolicLink() ? [] : [path];
    const isOwn = entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.');
    return isOwn ? findInProject(name, path) : [];
  });
}
