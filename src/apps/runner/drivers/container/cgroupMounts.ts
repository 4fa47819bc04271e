import { shellWord } from '../../../../foundation/base/index.ts';
import { readProcFile } from '../../machine/index.ts';

const root = '/sys/fs/cgroup';

/**
 * Returns the commands that show the cgroups of the machine in a new mount namespace. None are needed unless the peer has
 * its own `/sys`, as under `ip netns exec`.
 */
export function cgroupMounts(): readonly string[] {
  if (readProcFile('self', 'mounts').includes(` ${root} `)) return [];

  // Version 1 has one line with names of controllers for each hierarchy.
  const hierarchies = readProcFile('self', 'cgroup').match(/(?<=^\d+:)[\w,]+(?=:)/gm);
  if (hierarchies === null) return [`mount -n -t cgroup2 cgroup2 ${root}`];

  const mounts = hierarchies
    .map(shellWord)
    .map((names) => `mount -n -t cgroup -o X-mount.mkdir,${names} cgroup ${root}/${names}`);
  return [`mount -n -t tmpfs -o mode=755 tmpfs ${root}`, ...mounts];
}
