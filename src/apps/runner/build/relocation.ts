import { existsSync, readdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';

/** The two forms in which pip names the interpreter of a script. */
const interpreterPattern = /^#!(?:\/bin\/sh\n'''exec' "?(.+?)"? "\$0" "\$@"\n' '''|(.+))\n/;

/**
 * Makes links, and the scripts of Python's virtual environments, independent of the path of the build. A peer without a
 * jail runs the release at another one.
 */
export function makeRelocatable(release: string, folder = release): void {
  const hasScripts = basename(folder) === 'bin' && existsSync(join(folder, '../pyvenv.cfg'));

  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    try {
      if (entry.isDirectory()) makeRelocatable(release, path);
      else if (entry.isSymbolicLink()) relocateLink(release, path);
      else if (entry.isFile() && hasScripts) relocateScript(path);
    } catch (error) {
      // A read-only file, for example. The release still works in a jail.
      process.stderr.write(`${path} may work only in a jail: ${(error as Error).message}\n`);
    }
  }
}

function relocateLink(release: string, path: string): void {
  const target = readlinkSync(path);
  if (!`${target}/`.startsWith(`${release}/`)) return;

  rmSync(path);
  symlinkSync(relative(dirname(path), target) || '.', path);
}

/** The second line is a command for the shell. Python skips the form feed, and takes the rest for a comment. */
function relocateScript(path: string): void {
  const text = readFileSync(path, 'latin1');
  const [head = '', long, short] = interpreterPattern.exec(text) ?? [];
  const interpreter = long ?? short ?? '';
  if (dirname(interpreter) !== dirname(path)) return;

  const start = `\f# 2> /dev/null; exec "$(dirname "$(realpath "$0")")"/${basename(interpreter)} "$0" "$@"`;
  writeFileSync(path, `#!/bin/sh\n${start}\n${text.slice(head.length)}`, 'latin1');
}
