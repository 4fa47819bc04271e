import { chmodSync, lchownSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { containerRoot } from '../../machine/index.ts';

/** The options of a mount have at most 4,096 bytes, and cannot hold a comma or a colon. So they name short links. */
const linksName = 'l';
/** The newer system call takes at most 256 bytes for an option. */
const mountOverlay = 'LIBMOUNT_FORCE_MOUNT2=always mount -n -t overlay overlay';
export const upperName = 'upper';
/** With these features, which some kernels turn on by default, an upper folder can neither become a layer nor move. */
const plainOptions = 'nodev,index=off,metacopy=off,redirect_dir=off';

/** Writes the commands that mount the layers of an image. They run as root in `folder`, in a mount namespace of their own. */
export class LayerMounts {
  /** The folder that gets the changes. */
  readonly upper: string;
  readonly #folder: string;
  /** The top layer first. */
  readonly #links: readonly string[];

  /** `layers`: their folders, the lowest first. */
  constructor(folder: string, layers: readonly string[]) {
    this.upper = join(folder, upperName);
    this.#folder = folder;
    this.#links = layers.map((_layer, i) => `${linksName}/${i}`).reverse();

    rmSync(join(folder, linksName), { recursive: true, force: true });
    mkdirSync(join(folder, linksName));
    for (const [i, layer] of layers.entries()) symlinkSync(layer, join(folder, linksName, String(i)));
  }

  /** `target`: a word for the shell. An overlay without an upper folder needs two layers. */
  readOnlyAt(target: string): string {
    if (this.#links.length === 1) return `mount -n -o bind,ro,nodev ${this.#links[0]} ${target}`;

    return `${mountOverlay} -o ro,nodev,lowerdir=${this.#links.join(':')} ${target}`;
  }

  /** Creates `upper`, unless it exists. It holds whole files, and refers to no other folder. */
  writableAt(target: string): string {
    mkdirSync(join(this.#folder, 'work'), { recursive: true });
    mkdirSync(this.upper, { recursive: true });
    lchownSync(this.upper, containerRoot, containerRoot);
    chmodSync(this.upper, 0o755);
    if (this.#links.length === 0) return `mount -n --bind ${upperName} ${target}`;

    const folders = `lowerdir=${this.#links.join(':')},upperdir=${upperName},workdir=work`;
    return `${mountOverlay} -o ${plainOptions},${folders} ${target}`;
  }
}
