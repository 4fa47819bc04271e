import { chmodSync, copyFileSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt } from '../../../foundation/base/index.ts';
import { textAt } from '../build/index.ts';

export const clientPackageName = 'selfman';
const compiled = fileURLToPath(new URL('../../../../dist/client/package', import.meta.url));

/**
 * Installs the client as the package `selfman` in the folder for applications. Node and TypeScript find it there from
 * every release and build, unless the application brings its own. Returns the folder that a jail must show.
 */
export function installClientPackage(apps: string): string {
  const packages = join(apps, 'node_modules');
  const target = join(packages, clientPackageName);
  const files = readdirSync(compiled).filter((file) => /\.js(on)?$/.test(file));
  // The comparison also finds code that a power loss has emptied.
  const isCurrent = files.every((file) => textAt(join(target, file)) === textAt(join(compiled, file)));

  // On a full disk applications that do not import it must still run. The next start tries again.
  if (!isCurrent)
    attempt(() => {
      rmSync(packages, { recursive: true, force: true });
      makePublic(packages);
      copyPublic(compiled, `${target}.new`);
      renameSync(`${target}.new`, target);
    });

  return packages;
}

function copyPublic(source: string, target: string): void {
  makePublic(target);
  for (const entry of readdirSync(source, { withFileTypes: true })) {
    const from = join(source, entry.name);
    const to = join(target, entry.name);
    if (entry.isDirectory()) {
      copyPublic(from, to);
      continue;
    }

    copyFileSync(from, to);
    chmodSync(to, 0o644);
  }
}

function makePublic(folder: string): void {
  mkdirSync(folder);
  chmodSync(folder, 0o755);
}
