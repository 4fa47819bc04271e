import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { checkoutBytesMax, checkoutFilesMax, roomBytesMin } from '../../apps/hosting/index.ts';
import { usableSpaceIn } from '../../foundation/base/index.ts';
import { size } from '../core/format.ts';
import { checkoutPollMs } from '../core/limits.ts';
import { type Git, GitError } from './git.ts';

const tooLarge = `The commit has more than ${size(checkoutBytesMax)} or ${checkoutFilesMax} files, with its submodules.`;
const sha256Length = 64;
const largeFiles = ':(attr:filter=lfs)';
/** Folders and the files of git count as entries too. */
const entriesMax = 2 * checkoutFilesMax;

/** One commit of a repository, in a new folder. Its methods throw a `RangeError` at a limit. */
export class Checkout {
  readonly #git: Git;
  readonly #folder: string;

  constructor(git: Git, folder: string) {
    this.#git = git;
    this.#folder = folder;
  }

  /** Fetches the commit without its history, and writes no file of it yet. */
  async fetch(url: string, hash: string): Promise<void> {
    mkdirSync(this.#folder);

    const format = hash.length === sha256Length ? 'sha256' : 'sha1';
    await this.#run('init', '--quiet', '--template=', `--object-format=${format}`);
    await this.#run('remote', 'add', '--', 'origin', url);
    await this.#whileSmall(() => this.#run('fetch', '--quiet', '--depth=1', '--no-tags', 'origin', hash));
    await this.#run('update-ref', '--no-deref', 'HEAD', hash);
  }

  /** Returns the hash of a folder; undefined if it is none, or is reached through a link or a submodule. */
  async treeOf(folder: string): Promise<string | undefined> {
    const listed = await this.#run('--literal-pathspecs', 'ls-tree', '-z', 'HEAD', '--', folder);

    return /^\d+ tree ([\da-f]+)\t/.exec(listed)?.[1];
  }

  /** Writes the files, with those of submodules and of Git LFS. */
  async write(): Promise<void> {
    // A few objects can stand for billions of files.
    const entries = (await this.#run('ls-tree', '-r', '-l', '-z', 'HEAD')).split('\0');
    const bytes = entries.reduce((sum, entry) => sum + Number(/^\S+ blob \S+ +(\d+)\t/.exec(entry)?.[1] ?? 0), 0);
    if (entries.length > checkoutFilesMax || bytes > checkoutBytesMax) throw new RangeError(tooLarge);

    await this.#whileSmall(() => this.#writeFiles().catch(asInvalid));
  }

  async #writeFiles(): Promise<void> {
    await this.#run('reset', '--quiet', '--hard');

    // A nested repository that was added by mistake is no submodule, and stays empty.
    const hasSubmodules = existsSync(join(this.#folder, '.gitmodules'));
    const inSubmodules = async (line: string): Promise<string> =>
      hasSubmodules ? this.#run('submodule', '--quiet', 'foreach', '--recursive', line) : '';
    if (hasSubmodules) await this.#run('submodule', '--quiet', 'update', '--init', '--recursive', '--depth=1');

    // Without Git LFS, the release would get the pointers in place of the files.
    const large = (await this.#run('ls-files', largeFiles)) + (await inSubmodules(`git ls-files '${largeFiles}'`));
    if (large === '') return;

    await this.#run('lfs', 'version').catch(() => {
      throw new RangeError('The repository has files in Git LFS. Run on each server: apt install git-lfs');
    });
    await this.#run('lfs', 'install', '--skip-repo');
    await this.#run('lfs', 'pull');
    await inSubmodules('git lfs pull');
  }

  #run(...words: readonly string[]): Promise<string> {
    return this.#git.run(this.#folder, ...words);
  }

  /** Git has no limit for what a server sends. */
  async #whileSmall(work: () => Promise<unknown>): Promise<void> {
    let isMeasuring = false;

    const timer = setInterval(() => {
      if (usableSpaceIn(statfsSync(this.#folder)).freeBytes < roomBytesMin)
        this.#git.abort(new GitError('The disk of the peer has no room for the commit.'));
      if (isMeasuring) return;

      isMeasuring = true;
      void this.#checkSize().finally(() => (isMeasuring = false));
    }, checkoutPollMs);

    await work().finally(() => clearInterval(timer));
  }

  async #checkSize(): Promise<void> {
    const [kilobytes, entries] = await Promise.all([measure('-k', this.#folder), measure('--inodes', this.#folder)]);

    if (kilobytes * 1024 > checkoutBytesMax || entries > entriesMax) this.#git.abort(new RangeError(tooLarge));
  }
}

/** `du` also prints its sum if files vanish meanwhile. NaN if it does not know the unit. */
function measure(unit: string, folder: string): Promise<number> {
  return new Promise((resolve) => {
    execFile('du', ['-s', unit, folder], (_error, output) => resolve(Number.parseInt(output, 10)));
  });
}

/** The failures that the content of a commit causes. After any other, a further try may succeed. */
const lastingFailure =
  /not found|does not exist|not allowed|No url found|not our ref|did not contain|invalid path|bad config|Authentication failed|could not read Username|Permission denied|name too long/i;

function asInvalid(error: Error): never {
  throw error instanceof GitError && lastingFailure.test(error.message) ? new RangeError(error.message) : error;
}
