/** The files that a build adds to a release. Paths are relative to the release. */
export const buildFolder = '.selfman-build';
/** The build program and its input. Both are removed when it starts. */
export const programFolder = `${buildFolder}/program`;
export const inputFile = `${programFolder}/input.json`;
/** Installs the packages on a peer. */
export const installScript = `${buildFolder}/install.sh`;
/** Yarn or pnpm, and the scripts in `PATH` that start them. */
export const toolsFolder = `${buildFolder}/tools`;
export const binFolder = `${buildFolder}/bin`;
/** The files that the build wrote among the packages, and a list of those that it replaced or removed. */
export const changesFolder = `${buildFolder}/changes`;
export const removedFile = `${buildFolder}/removed`;
/** The `package.json` files with their install scripts. */
export const manifestsFolder = `${buildFolder}/manifests`;

export interface BuildInput {
  /** Runs after the packages are installed. */
  readonly build: string;
  /** The commands of the services and jobs. */
  readonly commands: readonly string[];
}
