import { constants, cpSync, existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

type Versions = Readonly<Record<string, string>>;

interface Manifest {
  readonly version?: string;
  readonly engines?: { readonly node?: string };
  readonly dependencies?: Versions;
  readonly optionalDependencies?: Versions;
  readonly peerDependencies?: Versions;
}

/** A package of the running installation, and the place of its copy. */
interface Copy {
  readonly source: string;
  readonly target: string;
}

/** Type declarations and source maps are a large part of the files. */
const unusedFile = /\.(d\.[cm]?ts|[cm]?[jt]s\.map)$/;

export function manifestIn(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
}

/**
 * Gives the package in `target` the dependencies that it shares with the one in `running`. Returns those that it still
 * lacks, as `NAME@VERSION`.
 */
export function copyDependencies(running: string, target: string): readonly string[] {
  const manifest = manifestIn(target);
  const known = dependenciesOf(manifestIn(running));
  const shared: Copy[] = [];
  const missing: string[] = [];

  for (const [name, version] of Object.entries(dependenciesOf(manifest))) {
    const isBundled = existsSync(placeIn(target, name));
    if (isBundled) continue;

    const source = resolved(running, name);
    const isUnchanged = known[name] === version;
    if (source !== undefined && (isUnchanged || manifestIn(source).version === version))
      shared.push({ source, target: placeIn(target, name) });
    else if (!isUnchanged || manifest.optionalDependencies?.[name] === undefined) missing.push(`${name}@${version}`);
  }

  for (const copy of withIndirect(shared, target)) {
    const filter = (path: string): boolean => path !== join(copy.source, 'node_modules') && !unusedFile.test(path);
    cpSync(copy.source, copy.target, { recursive: true, dereference: true, filter, mode: constants.COPYFILE_FICLONE });
  }

  return missing;
}

/** Returns the optional dependencies of `target` that only `running` has. npm skips one that it cannot install. */
export function lostDependencies(running: string, target: string): readonly string[] {
  const names = Object.keys(manifestIn(target).optionalDependencies ?? {});
  return names.filter((name) => resolved(running, name) !== undefined && !existsSync(placeIn(target, name)));
}

/** As with npm, a package goes to the top, unless its user would find another version first. */
function withIndirect(direct: readonly Copy[], root: string): readonly Copy[] {
  const copies = new Map(direct.map((copy) => [copy.target, copy]));

  // The loop also visits the copies that it adds.
  for (const user of copies.values()) {
    for (const name of Object.keys(dependenciesOf(manifestIn(user.source)))) {
      const source = resolved(user.source, name);
      const places = placesOf(user.target, name).filter((place) => place.startsWith(root));
      const found = places.find((place) => copies.has(place) || existsSync(place));
      if (source === undefined || (found !== undefined && copies.get(found)?.source === source)) continue;

      const target = placeIn(found === undefined ? root : user.target, name);
      copies.set(target, { source, target });
    }
  }

  return [...copies.values()];
}

function dependenciesOf({ dependencies, optionalDependencies, peerDependencies }: Manifest): Versions {
  return { ...peerDependencies, ...dependencies, ...optionalDependencies };
}

/** Returns the folder that Node would load for a dependency; undefined for an optional one that is not installed. */
function resolved(user: string, name: string): string | undefined {
  const place = placesOf(user, name).find((one) => existsSync(join(one, 'package.json')));
  return place && realpathSync(place);
}

/** Returns the places in which Node looks for a package, the nearest first. */
function placesOf(folder: string, name: string): readonly string[] {
  const parent = dirname(folder);
  return [placeIn(folder, name), ...(parent === folder ? [] : placesOf(parent, name))];
}

function placeIn(folder: string, name: string): string {
  return join(folder, 'node_modules', name);
}
