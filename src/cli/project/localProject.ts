import { createHash } from 'node:crypto';
import { existsSync, lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import {
  DockerIgnore,
  isBelow,
  isWithin,
  type Location,
  type ProjectFolder,
} from '../../apps/hosting/document/index.ts';
import { attempt, failure, type Result, success } from '../../foundation/base/index.ts';
import { Exit } from '../core/exit.ts';
import { projectTextBytesMax } from '../core/limits.ts';
import { textOf } from '../core/utf8.ts';
import { listedByGit } from './deployedFiles.ts';

/** Local packages and secrets stay on this machine, unless they are requested by their path. */
const localPattern = /^(node_modules|\.git|\.selfman|\.env(?!.*(example|sample|template|dist))(rc|s|[.-].*)?)$/;
const noRules = new DockerIgnore('');

/** A folder on this machine, and the files of it that containers and their builds need. */
export class LocalProject implements ProjectFolder {
  readonly environment: string | undefined;
  readonly #root: string;
  readonly #added = new Set<string>();
  readonly #hidden = new Set<string>();
  readonly #requested = new Set<string>();
  readonly #skipped = new Set<string>();
  readonly #outerLinks = new Set<string>();
  /** The files that git does not ignore, with their folders; undefined outside of a repository. */
  readonly #listed: ReadonlySet<string> | undefined;

  constructor(folder: string, environment?: string) {
    this.environment = environment;
    this.#root = realpathSync(folder);

    // A repository that ignores the whole project says nothing about its files.
    const listed = listedByGit(folder);
    this.#listed = listed?.length ? new Set(listed.flatMap(withFolders)) : undefined;
  }

  get files(): readonly string[] {
    return [...this.#added].filter((path) => !this.#hasSecrets(path) || this.#requested.has(path)).sort();
  }

  get notes(): readonly string[] {
    const files = new Set(this.files);
    const left = new Set([...this.#skipped, ...this.#added].filter((path) => !files.has(path)));
    const advice = 'If a container needs one, mount it by its path. For a build, write !PATH in .dockerignore';

    return [
      ...(left.size > 0 ? [`Left out of builds and mounted folders: ${[...left].join(', ')}. ${advice}`] : []),
      ...[...this.#outerLinks].map((path) => `${path} is left out: it is a link that leads out of the project`),
    ];
  }

  locate(given: string): Location | undefined {
    const real = realPathOf(resolve(this.#root, given));
    if (real === undefined) return undefined;

    const path = relative(this.#root, real) || '.';
    if (!isWithin(path) || /\p{Cc}/u.test(path)) return undefined;
    if (!existsSync(real)) return { path, kind: 'missing' };

    const stats = statSync(real);
    if (stats.isDirectory()) return { path, kind: 'folder' };
    return stats.isFile() ? { path, kind: 'file' } : undefined;
  }

  read(path: string, isExact = false): Result<string, string> {
    const file = join(this.#root, path);
    const binary = failure(`${path} is no text in UTF-8. Save it so, or mount it under volumes.`);

    try {
      if (statSync(file).size > projectTextBytesMax)
        return failure(`${path} is too large. Use at most ${projectTextBytesMax / 1024} KB.`);

      const bytes = readFileSync(file);
      const text = isExact ? new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes) : textOf(bytes);
      return text.includes('\0') ? binary : success(text);
    } catch (error) {
      return error instanceof TypeError ? binary : failure(`Cannot read ${path}: ${(error as Error).message}.`);
    }
  }

  /** Reads a file that the application names. Exits with code 2 if it cannot. */
  textAt(path: string): string {
    const found = this.locate(path);
    const text =
      found?.kind === 'file' ? this.read(found.path) : failure(`There is no file ${path} within ${this.#root}.`);
    if (!text.ok) throw new Exit(2, `${text.error} Nothing was deployed.`);

    return text.value;
  }

  hide(path: string): void {
    this.#hidden.add(path);
  }

  isHidden(path: string): boolean {
    return this.#hidden.has(path) || localPattern.test(basename(path));
  }

  isDeployed(path: string): boolean {
    return this.#listed?.has(path) ?? true;
  }

  add(path: string, withIgnored: boolean): void {
    this.#walk(path, path, noRules, withIgnored);
  }

  addContext(context: string, dockerfile?: string): void {
    const lists = [...(dockerfile ? [`${dockerfile}.dockerignore`] : []), join(context, '.dockerignore')];
    const list = lists.find((path) => this.locate(path)?.kind !== 'missing');

    // The build applies the list again, because the release may have files of mounts and of other contexts.
    if (list !== undefined) this.#added.add(list).add(this.locate(list)?.path ?? list);
    this.#walk(context, context, list === undefined ? noRules : new DockerIgnore(this.textAt(list)), true);
  }

  hashOf(path: string): string {
    const hash = createHash('sha256');

    for (const name of this.files.filter((one) => isBelow(one, path))) {
      const file = join(this.#root, name);
      const stats = lstatSync(file);
      const content = stats.isFile() ? orExit(() => readFileSync(file)) : stats.isDirectory() ? '' : readlinkSync(file);
      hash.update(`${name}\0${stats.mode & 0o100}\0${content.length}\0`).update(content);
    }

    return hash.digest('hex');
  }

  /** ENV-1: a file such as `web.env.staging`, which git ignores, has the secrets of another environment. */
  #hasSecrets(path: string): boolean {
    const isVariant = this.#hidden.has(path.replace(/\.[\w-]+$/, '')) && !this.isDeployed(path);

    return this.#hidden.has(path) || (isVariant && this.environment !== undefined);
  }

  /** Links are added as links, and never followed. `top`: the folder to which the rules apply. */
  #walk(path: string, top: string, rules: DockerIgnore, withIgnored: boolean): void {
    const inner = relative(top, path);
    const isIgnored = inner !== '' && rules.isIgnored(inner);
    if (isIgnored && !rules.hasExceptionIn(inner)) return;

    if (rules.isRequested(inner)) this.#requested.add(path);
    else if (inner !== '' && localPattern.test(basename(path))) {
      if (!isIgnored) this.#skipped.add(path);
      return;
    }
    if (!withIgnored && !this.isDeployed(path)) return;

    const file = join(this.#root, path);
    const stats = lstatSync(file);
    if (!isIgnored && stats.isSymbolicLink()) this.#addLink(path);
    if (!isIgnored && path !== '.' && (stats.isFile() || stats.isDirectory())) this.#added.add(path);

    for (const name of stats.isDirectory() ? orExit(() => readdirSync(file)) : [])
      this.#walk(join(path, name), top, rules, withIgnored);
  }

  #addLink(path: string): void {
    const target = readlinkSync(join(this.#root, path));

    if (isAbsolute(target) || !isWithin(join(dirname(path), target))) this.#outerLinks.add(path);
    else this.#added.add(path);
  }
}

function withFolders(path: string): readonly string[] {
  return path === '.' ? [path] : [path, ...withFolders(dirname(path))];
}

/** Resolves the links in the part of a path that exists. Returns undefined if one leads nowhere. */
function realPathOf(path: string): string | undefined {
  const rest: string[] = [];
  let existing = path;
  for (; attempt(() => lstatSync(existing)) === undefined; existing = dirname(existing))
    rest.unshift(basename(existing));

  return existsSync(existing) ? join(realpathSync(existing), rest.join('/')) : undefined;
}

function orExit<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new Exit(2, `${(error as Error).message}. List it in .dockerignore and .gitignore. Nothing was deployed.`);
  }
}
