import { runTool } from '../tools.ts';

/** The defects of the installed `buildah`. */
export interface BuildahTraits {
  /** After a step it deletes the target of each mount, also one that the image had before. */
  readonly deletesTargets: boolean;
}

/** Earlier versions lack mounts and further contexts, and their `RUN` fails in the jail. */
const minorMin = 28;

/** Throws if it is too old. */
export async function readBuildahTraits(): Promise<BuildahTraits> {
  const [version, major, minor] = /(\d+)\.(\d+)/.exec(await runTool('buildah', ['--version'])) ?? [];
  const isBefore = (wanted: number): boolean => major === '1' && Number(minor) < wanted;
  if (isBefore(minorMin))
    throw new Error(
      `a build needs buildah 1.${minorMin} or later, and this peer has ${version}. conda-forge has a newer one`,
    );

  return { deletesTargets: isBefore(31) };
}
