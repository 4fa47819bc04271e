import { posix } from 'node:path';
import { shellWord } from '../../../../../foundation/base/index.ts';

const linkFolder = '/.selfman-mounts';

/** Protects the mount targets of one step from a `buildah` that deletes them: it gets links to them, and deletes those. */
export class MountLinks {
  readonly #before: string[] = [];
  readonly #after: string[] = [];

  /** Returns the path of a link. It grows with the target, because the mounts are made in the order of their depth. */
  add(target: string): string {
    const folder = `${linkFolder}/${this.#after.length}`;
    const link = posix.join(folder, target, 'link');
    const path = shellWord(target);

    this.#before.push(
      `mkdir -p ${shellWord(posix.dirname(link))}`,
      `ln -s ${path} ${shellWord(link)}`,
      `test -e ${path} || : > ${folder}.new`,
    );
    this.#after.push(`test ! -e ${folder}.new || rm -rf ${path}`);
    return link;
  }

  /** Returns the lines of the step between those that make and remove the links. */
  around(lines: readonly string[], user: string | undefined): readonly string[] {
    if (this.#after.length === 0) return lines;

    const asRoot = (commands: readonly string[]): readonly string[] => {
      const line = `RUN ${JSON.stringify(['/bin/sh', '-ec', commands.join('; ')])}`;
      return user === undefined ? [line] : ['USER 0', line, `USER ${user}`];
    };

    return [...asRoot(this.#before), ...lines, ...asRoot([...this.#after, `rm -r ${linkFolder}`])];
  }
}
