/** SITE-1: keeps the credentials of a system out of releases, and says what a static site does not serve. */
import { lstatSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isBelow } from '../../apps/hosting/document/index.ts';
import {
  type Credential,
  credentialIn,
  isMeantForServer,
  kindOf,
  mayHaveCredential,
} from '../../apps/hosting/service/index.ts';
import { Exit } from '../core/exit.ts';
import { unservedShownMax } from '../core/limits.ts';
import type { DeployedApp } from './appFolder.ts';

/** No user expects a site to serve these, or hidden files. */
const expected = /^(selfman\.|package(-lock)?\.json$)|(^|\/)\./;

/** Returns the application without recovery files, policies with credentials and the data folders of peers. */
export function withoutPrivateFiles(app: DeployedApp): DeployedApp {
  const { folder, files } = app;
  const peerFolders = files.filter((path) => isIdentityOfPeer(join(folder, path))).map(dirname);
  const ofProject = files.filter((path) => !peerFolders.some((one) => isBelow(path, one)));
  const credentials = new Map(ofProject.map((path) => [path, credentialAt(join(folder, path))]));

  // A program may need the other kinds, so only a site keeps those from clients.
  const leftOut = new Map<string, string>(peerFolders.map((path) => [path, 'the data folder of a peer']));
  for (const [path, kind] of credentials)
    if (kind === 'a recovery file' || kind === 'a policy with credentials') leftOut.set(path, kind);
  checkNotNeeded(app, leftOut);

  const packed = ofProject.filter((path) => !leftOut.has(path));
  const notes = [
    ...[...leftOut].map(([path, kind]) => `${path} is left out: it is ${kind}. Keep it outside your project`),
    ...unservedNotes({ ...app, files: packed }, credentials),
  ];
  return { ...app, files: packed, notes: [...app.notes, ...notes] };
}

function credentialAt(path: string): Credential | undefined {
  const stats = lstatSync(path);
  if (!stats.isFile() || !mayHaveCredential(path, stats.size)) return undefined;

  return credentialIn(path, bytesAt(path));
}

function isIdentityOfPeer(path: string): boolean {
  return basename(path) === 'identity.json' && lstatSync(path).isFile() && bytesAt(path).includes('"incarnation"');
}

function bytesAt(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch (error) {
    throw new Exit(2, `Cannot read ${path}: ${(error as Error).message}. Nothing was deployed.`);
  }
}

function checkNotNeeded({ file }: DeployedApp, leftOut: ReadonlyMap<string, string>): void {
  const mounts = file.services.flatMap(({ container }) => container?.mounts ?? []);
  const named = mounts.flatMap((mount) => ('deployed' in mount ? (mount.deployed?.path ?? []) : []));

  for (const [path, kind] of leftOut)
    if (path === '.' || named.includes(path))
      throw new Exit(2, `${path} is ${kind}, which a release never contains. Nothing was deployed.`);
}

function unservedNotes(app: DeployedApp, credentials: ReadonlyMap<string, Credential | undefined>): readonly string[] {
  const sites = app.file.services.filter((one) => kindOf(one) === 'static');

  return sites.flatMap(({ name, folder }) => {
    const top = join(folder, '.').replace(/\/$/, '');
    const isUnserved = (path: string): boolean => isMeantForServer(path, top) || credentials.get(path) !== undefined;
    const unserved = app.files.filter((path) => isBelow(path, top) && isUnserved(path) && !expected.test(path));
    if (unserved.length === 0) return [];

    const more = unserved.length > unservedShownMax ? ` and ${unserved.length - unservedShownMax} more` : '';
    return [
      `${name} does not serve what is meant for a server: ${unserved.slice(0, unservedShownMax).join(', ')}${more}`,
    ];
  });
}
