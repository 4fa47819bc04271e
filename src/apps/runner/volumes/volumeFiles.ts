import { basename, join } from 'node:path';
import { type FolderRestore, roomBytesMin } from '../../hosting/index.ts';
import { filesName } from '../copier/index.ts';
import { type DataContext, replacedName } from '../data/index.ts';
import { replacedKeptMs } from '../folders/index.ts';
import { makePassage } from '../machine/index.ts';
import { resticChunkBytesMin, sparseBytesMin, sparseFilesMax } from './limits.ts';
import type { Mount } from './mounts/mount.ts';
import { runScript, type Variables } from './mounts/shell.ts';

const files = `own/${filesName}`;
/** Without the mount there is no `lost+found`, so nothing is ever written beneath it. */
const preamble = `cd "$base/lost+found"; cd ..
umask 077
commit() { sync --file-system .; }`;

export interface SparseFile {
  /** Within the folder. */
  readonly path: string;
  readonly holeBytes: number;
}

/**
 * The changes that Selfman makes within a mounted volume. Each is durable at its end, and can be repeated after a crash.
 * VOL-9: they run in a shell, because they wait while the volume stalls.
 */
export class VolumeFiles {
  readonly path: string;
  readonly #context: DataContext;
  readonly #mount: Mount;
  /** The user who owns the folder of the application; undefined while there is none. */
  uid: number | undefined;

  constructor(context: DataContext, mount: Mount) {
    this.path = join(mount.folder.base, files);
    this.#context = context;
    this.#mount = mount;
  }

  /** Called after the mount. A new file system is open to all users. */
  async inspect(): Promise<void> {
    await this.#change('chmod o= .; mkdir -p own');
  }

  /** Creates the folder, with the content of `seed` if there is one. */
  async create(seed: string | undefined, uid: number): Promise<void> {
    const script = `rm -rf draft; mkdir draft
      [ -z "$seed" ] || cp -RPT --preserve=mode "$seed" draft
      chmod 700 draft; chown -hR "$uid:$uid" draft
      commit; mv -T draft ${files}`;

    await this.#change(script, { seed: seed ?? '', uid });
  }

  /** The first step of a conversion. */
  async copyDraft(source: string): Promise<void> {
    await this.#change('rm -rf draft; cp -aT "$source" draft', { source });
  }

  /** VOL-10: the draft becomes the folder only if its contents, owners, modes and times are those of the source. */
  async acceptDraft(source: string): Promise<void> {
    const script = `pack() { tar -c --format=posix --sparse --numeric-owner -f - -C "$source" . || kill $$; }
      pack | tar --compare --numeric-owner -f - -C draft >&2
      mv -T draft ${files}`;

    await this.#change(script, { source });
  }

  /**
   * Lets one user reach the folder, but not replace it by a link. `mustOwn`: the files pass to that user, since each
   * machine has its own ones.
   */
  async openTo(uid: number, mustOwn: boolean): Promise<void> {
    const script = `chmod 700 .
      ${mustOwn && uid !== this.uid ? `chown -hR "$uid:$uid" ${files}` : ''}
      chown "0:$uid" . own; chmod 710 . own`;

    await this.#change(script, { uid });
  }

  /** Removes the files of other restores. Returns whether the verified ones of this restore are there. */
  async prepare({ id }: FolderRestore): Promise<boolean> {
    const script = `for one in incoming verified-*; do [ "$one" = "verified-$id" ] || rm -rf "$one"; done
      [ ! -e "verified-$id" ] || { commit; echo found; }`;

    return (await this.#run(script, { id })) === 'found';
  }

  /** Copies restored files in. They count as verified after `check`, which may change `source`. */
  take(restore: FolderRestore, source: string, signal: AbortSignal, check: () => Promise<void>): Promise<void> {
    return this.fill(restore, signal, (parent) => this.copyTo(parent, source, signal).then(check));
  }

  /** `write` puts the folder of a restore into `parent`. It counts as verified afterwards. */
  async fill({ id }: FolderRestore, signal: AbortSignal, write: (parent: string) => Promise<void>): Promise<void> {
    try {
      await this.#run('mkdir incoming', {}, signal);
      await write(join(this.#mount.folder.base, 'incoming'));
      await this.#run(
        `mv -T incoming/${filesName} incoming/new; commit; mv -T incoming "verified-$id"; commit`,
        { id },
        signal,
      );
    } finally {
      await this.#run('rm -rf incoming', {});
    }
  }

  async copyTo(parent: string, source: string, signal: AbortSignal): Promise<void> {
    await this.#run(`cp -aT --sparse=always "$source" "$parent/${filesName}"`, { source, parent }, signal);
  }

  /** Puts verified files in place. No process may use the folder meanwhile. Returns false if they are missing. */
  async install(restore: FolderRestore): Promise<boolean> {
    if (!(await this.prepare(restore))) return false;

    const script = `if [ -e "verified-$id/new" ]; then
        [ ! -e ${files} ] || mv -T ${files} "replaced-$time"
        mv -T "verified-$id/new" ${files}
      fi`;

    await this.#change(script, { id: restore.id, time: Date.now() });
    return true;
  }

  /**
   * Moves the files that restores have replaced to this machine, where they expire (KEEP-8). Without room for that, they
   * expire within the volume. Returns their places.
   */
  async exportReplaced(): Promise<readonly string[]> {
    const parent = join(this.#context.stores, replacedName);
    makePassage(parent);

    const script = `rm -rf exported
      for one in replaced-*; do
        [ -e "$one" ] || continue
        place="$parent/\${one#replaced-}.$suffix"
        rm -rf "$place"

        free=$(df -B1 --output=avail "$parent" | tail -1)
        if [ $(($(du -sB1 "$one" | cut -f1) + ${roomBytesMin})) -gt $free ]; then
          if [ "\${one#replaced-}" -lt "$expired" ]; then rm -rf "$one"; else echo "$base/$one"; fi
          continue
        fi

        mkdir "$place"
        cp -aT "$one" "$place/${filesName}" || { rm -rf "$place"; exit 1; }
        sync --file-system "$place"
        mv -T "$one" exported; rm -rf exported
        echo "$place/${filesName}"
      done`;

    const output = await this.#run(script, {
      parent,
      expired: Date.now() - replacedKeptMs,
      suffix: basename(this.#mount.folder.base),
    });
    return output.split('\n').filter(Boolean);
  }

  async sync(signal?: AbortSignal): Promise<void> {
    await this.#run('commit', {}, signal);
  }

  /** Notes the moment of a restore point, on the clock of the kernel. */
  async notePoint(point: string): Promise<void> {
    await this.#run('rm -f point-*; : > "point-$point" || true; commit', { point });
  }

  /**
   * Whether the files may have changed since that point. Many images set the mode of their folders at each start, so
   * only the entries of a folder count.
   */
  async hasChangedSince(point: string): Promise<boolean> {
    const script = `[ -e "point-$point" ] || { echo unknown; exit; }
      find ${files} \\( -newer "point-$point" -o ! -type d -cnewer "point-$point" \\) -print -quit`;

    return (await this.#run(script, { point })) !== '';
  }

  /** Returns the length of all files, with their holes. */
  async measure(signal: AbortSignal): Promise<number> {
    return Number.parseInt(await this.#run(`du --summarize --bytes ${files}`, {}, signal), 10);
  }

  /** Returns the large files that are mostly holes, with the bytes that a sparse restore certainly does not write. */
  async findSparse(signal: AbortSignal): Promise<readonly SparseFile[]> {
    const script = `find ${files} -type f -links 1 -size "+\${bytes}c" -printf '%s %b %P\\0'`;
    const lines = (await this.#run(script, { bytes: sparseBytesMin }, signal)).split('\0').slice(0, -1);
    const candidates = lines.map(holesIn).filter(({ bytes, holeBytes }) => holeBytes > bytes / 2);

    const found: SparseFile[] = [];
    for (const { path, holeBytes } of candidates.sort((a, b) => b.holeBytes - a.holeBytes).slice(0, sparseFilesMax)) {
      // A name that is not UTF-8 is not found again.
      const report = await this.#run(`filefrag "${files}/$path" || true`, { path }, signal);
      const extents = Number(/(\d+) extents? found$/.exec(report)?.[1]);
      const keptBytes = holeBytes - (extents + 1) * resticChunkBytesMin;
      if (keptBytes > 0) found.push({ path, holeBytes: keptBytes });
    }

    return found;
  }

  /** For a snapshot: deletes all that a subfolder has. */
  async empty(path: string): Promise<void> {
    await this.#run(`find "${files}/$path" -mindepth 1 -delete; commit`, { path });
  }

  async #change(script: string, variables: Variables = {}): Promise<void> {
    const output = await this.#run(`${script}\ncommit\n[ ! -e ${files} ] || stat --format %u ${files}`, variables);

    this.uid = output === '' ? undefined : Number(output);
  }

  #run(script: string, variables: Variables, signal = this.#mount.signal): Promise<string> {
    this.#mount.signal.throwIfAborted();

    const { base } = this.#mount.folder;
    return runScript(this.#context.machine, `${preamble}\n${script}`, { base, ...variables }, signal);
  }
}

/** `line`: the length of a file, its blocks of 512 bytes, and its path. */
function holesIn(line: string): SparseFile & { readonly bytes: number } {
  const [bytes, blocks, ...path] = line.split(' ');

  return { path: path.join(' '), bytes: Number(bytes), holeBytes: Number(bytes) - 512 * Number(blocks) };
}
