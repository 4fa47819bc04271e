import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type App, keptReleasesOf } from '../../../apps/hosting/index.ts';
import { stacksIn } from '../../../apps/runner/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import type { DataReport, StoredKind } from '../../../management/httpApi/index.ts';

/** A file or a tree in the folder of a peer. */
export interface StoredPath {
  readonly path: string;
  readonly kind: StoredKind;
  readonly app: string | undefined;
  /** The part of a volume's copy that its restore points take. */
  readonly pointBytes?: number;
}

/** The records that say whose files these are. */
export interface Owners {
  readonly apps: readonly App[];
  readonly data: readonly Pick<DataReport, 'app' | 'service' | 'kind' | 'primary' | 'usage' | 'pointBytes'>[];
}

/** `stacks`: the unpacked layers of each image. */
type Users = Owners & { readonly stacks: ReturnType<typeof stacksIn> };

type Use = readonly [kind: StoredKind, app?: string | undefined];

/** The folders whose entries are of different kinds or applications. */
const splitFolders =
  /^(apps(\/(run|releases|video|images(\/(complete|unpacked|layers|builds))?))?|stores(\/(replaced|backups))?|repository)$/;

/** The first pattern that matches a path decides. Its group names the owner. */
const rules: readonly (readonly [RegExp, (name: string, owners: Users) => Use])[] = [
  [/^stores\/\.removed-scratch-of-([^.]+)/, (app) => ['databases', app]],
  [/(^|\/)\.removed-|^stores\/\./, () => ['temporary']],
  [/^(journal|state)$/, () => ['store']],
  [/^stores\/backups\/([^.]+)/, (app) => ['points', app]],
  [/^repository\/local$/, () => ['points']],
  [/^stores\/replaced\/\d+\.([^.]+)/, (app) => ['replaced', app]],
  [/^stores\/([^./]+\.[^./]+)\./, useOfCopy],
  [
    /^apps\/releases\/([0-9a-f]{64})/,
    (hash, { apps }) => ['releases', soleUserOf(apps, ({ files }) => files === hash)],
  ],
  [/^apps\/images\/(?:complete|unpacked)\/(.*)/, useOfImage],
  [/^apps\/images\/layers\/(.*)/, useOfLayer],
  [/^apps\/images\/(blobs|stacks)$/, () => ['images']],
  [/^apps\/images\/builds\/(.*)/, (app) => ['caches', app]],
  [/^apps\/npm(-\d+)?$|^repository\/cache$/, () => ['caches']],
  [/^apps\/video\/media$/, () => ['video']],
  [/^apps\/run\/([^./]+)\./, (app) => ['logs', app]],
  [/^apps\/(video|images|build-|uploads)|^repository\//, () => ['temporary']],
  [/^history$/, () => ['history']],
  [/^(program|apps\/node_modules)$/, () => ['program']],
];

/** Lists all that the folder of a peer has. Further peers of the process list their own folders. */
export function storedPathsIn(folder: string, owners: Owners): readonly StoredPath[] {
  const paths = entriesBelow(folder, '').filter((path) => path !== 'seats');
  const users = { ...owners, stacks: stacksIn(join(folder, 'apps/images')) };

  // Each image has links to its blobs, and gets their size if it comes first.
  const isBlobs = (path: string): number => Number(path === 'apps/images/blobs');
  return paths
    .sort((a, b) => isBlobs(a) - isBlobs(b))
    .map((path) => {
      const [kind, app] = useOf(path, users);
      const volume = owners.data.find(
        (one) => kind === 'folders' && path.startsWith(`stores/${one.app}.${one.service}.`),
      );

      return { path: join(folder, path), kind, app, ...(volume?.pointBytes && { pointBytes: volume.pointBytes }) };
    });
}

function entriesBelow(folder: string, parent: string): string[] {
  const paths = (attempt(() => readdirSync(join(folder, parent))) ?? []).map((name) => join(parent, name));

  return paths.flatMap((path) => (splitFolders.test(path) ? entriesBelow(folder, path) : path));
}

function useOf(path: string, owners: Users): Use {
  for (const [pattern, use] of rules) {
    const match = pattern.exec(path);
    if (match !== null) return use(match[1] ?? '', owners);
  }

  return ['other'];
}

function useOfCopy(name: string, { data }: Owners): Use {
  const [app] = name.split('.');
  const kind = data.find((one) => `${one.app}.${one.service}` === name)?.kind;

  return [kind === undefined ? 'other' : kind === 'database' ? 'databases' : 'folders', app];
}

function useOfImage(hex: string, { apps }: Owners): Use {
  return useOfImages(apps, (digest) => digest === `sha256:${hex}`);
}

function useOfLayer(hex: string, { apps, stacks }: Users): Use {
  return useOfImages(apps, (digest) => stacks.get(digest)?.includes(`sha256:${hex}`) ?? false);
}

function useOfImages(apps: readonly App[], isMeant: (digest: string) => boolean): Use {
  return [
    'images',
    soleUserOf(apps, ({ services }) =>
      services.some(({ container }) => container?.image && isMeant(container.image.digest)),
    ),
  ];
}

function soleUserOf(apps: readonly App[], isUser: (release: App['releases'][number]) => boolean): string | undefined {
  const users = apps.filter((app) => keptReleasesOf(app).some(isUser));

  return users.length === 1 ? users[0]!.name : undefined;
}
