import { runTool } from '../tools.ts';

/** The abilities and defects of the installed `buildah`. */
export interface BuildahTraits {
  /** Such as `1.28`. */
  readonly version: string;
  /** `RUN --mount`, and further build contexts. */
  readonly hasMounts: boolean;
  /** After a step it deletes the target of each mount, also one that the image had before. */
  readonly deletesTargets: boolean;
}

export async function readBuildahTraits(): Promise<BuildahTraits> {
  const [version = 'unknown', major, minor] = /(\d+)\.(\d+)/.exec(await runTool('buildah', ['--version'])) ?? [];
  const isBefore = (wanted: number): boolean => major === '1' && Number(minor) < wanted;

  return { version, hasMounts: !isBefore(28), deletesTargets: isBefore(31) };
}
