import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { findInProject } from './projectFiles.ts';

/** Caches of build tools, and the state of package managers. */
const ignored =
  /(^|\/)node_modules\/\.(cache|vite[^/]*|tmp|astro|pnpm\/lock\.yaml|[^/]+\.(json|ya?ml)|yarn-integrity)$/;
/** The folder of the package that a file belongs to. */
const packagePattern = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/;
/** A folder such as `.prisma`. An install script may have filled it with the help of a dev dependency. */
const generatedPattern = /(^|\/)node_modules\/\.(?!bin$|pnpm$|store$)[^/]+$/;

interface FileState {
  readonly writtenMs: number;
  readonly hash: string;
}

/** The changes among the packages, as paths relative to the project. */
export interface PackageChanges {
  readonly written: readonly string[];
  readonly removed: readonly string[];
}

/** The installed packages of the project in the working directory, before its own scripts run. */
export class PackageSnapshot {
  /** The `node_modules` folders that the package manager fills. */
  readonly folders = [...new Set(['node_modules', ...findInProject('node_modules')])];
  readonly #files = new Map<string, FileState>(
    this.folders.flatMap(filesIn).map((path) => [path, { writtenMs: lstatSync(path).mtimeMs, hash: hashOf(path) }]),
  );

  changes(): PackageChanges {
    const present = new Set(this.folders.flatMap(filesIn));
    // A build may remove whole packages to save space. The peers still need them.
    const removed = [...this.#files.keys()].filter((path) => !present.has(path) && existsSync(manifestOf(path)));
    return { written: [...present].filter((path) => this.#isWritten(path)), removed };
  }

  #isWritten(path: string): boolean {
    if (generatedPattern.test(packagePattern.exec(path)?.[0] ?? '')) return true;
    if (!this.#isTouched(path)) return false;
    // A rewrite with the same content counts too, unless the build has reinstalled the whole package.
    return hashOf(path) !== this.#files.get(path)?.hash || !this.#isTouched(manifestOf(path));
  }

  #isTouched(path: string): boolean {
    return !existsSync(path) || lstatSync(path).mtimeMs !== this.#files.get(path)?.writtenMs;
  }
}

function manifestOf(path: string): string {
  return join(packagePattern.exec(path)?.[0] ?? 'node_modules', 'package.json');
}

function filesIn(folder: string): readonly string[] {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (ignored.test(path)) return [];
    return entry.isDirectory() ? filesIn(path) : entry.isFile() || entry.isSymbolicLink() ? [path] : [];
  });
}

function hashOf(path: string): string {
  const content = lstatSync(path).isSymbolicLink() ? readlinkSync(path) : readFileSync(path);
  return createHash('sha256').update(content).digest('base64');
}
