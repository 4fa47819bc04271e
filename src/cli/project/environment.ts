import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import {
  appNamePattern,
  baseDomainOf,
  dropDomains,
  environmentPattern,
  overlayNamesOf,
  parseWithOverlay,
  withBuild,
} from '../../apps/hosting/document/index.ts';
import { Exit } from '../core/exit.ts';
import { appFileIn, type DeployedApp, placesIn, textIn } from './appFolder.ts';
import type { ComposeHost } from './composeApp.ts';
import { withEnvironmentSecrets } from './environmentSecrets.ts';
import { InvalidFiles } from './invalidFiles.ts';
import { LocalProject } from './localProject.ts';

export interface EnvironmentFlags {
  /** The name of a further deployment of the project, such as `staging`. */
  readonly env?: string;
}

export function checkEnvironment({ env }: EnvironmentFlags): void {
  if (env !== undefined && !environmentPattern.test(env))
    throw new Exit(2, `Invalid --env ${env}. Use small letters, digits and dashes, such as staging or pr-12.`);
}

/** Exits if the environment has made the name of an application too long. */
export function checkedName(name: string, { env }: EnvironmentFlags): string {
  if (env !== undefined && !appNamePattern.test(name))
    throw new Exit(2, `${name} is no valid name for an application. Shorten --env or --name.`);

  return name;
}

/** Turns an application that has no Compose file into that of an environment (ENV-1). */
export async function inEnvironment(
  app: DeployedApp,
  flags: EnvironmentFlags,
  host: ComposeHost,
): Promise<DeployedApp> {
  const { env } = flags;
  if (env === undefined) return app;

  const name = checkedName(`${app.name}-${env}`, flags);
  const { path, isThere } = appFileIn(app.folder);
  const overlay = overlayNamesOf(path, env).find((one) => existsSync(one));
  if (!isThere && overlay !== undefined)
    throw new Exit(2, `${basename(overlay)} needs a ${basename(path)}. selfman deploy --init writes one.`);

  // They would advise giving it the files with the secrets of production.
  const notes = app.notes.filter((note) => !note.includes(`secrets set ${app.name} `));
  if (!isThere) return withEnvironmentSecrets({ ...app, name, notes }, env, host);

  const { file, withOwnDomains } = mergedFile(app.folder, path, overlay);
  const services = file.services.map((service) => ({ ...service }));
  const inheriting = services.filter((service) => !withOwnDomains.includes(service.name));
  dropDomains(inheriting, services, { app: name, baseDomain: baseDomainOf(await host.setupOf(name)) });

  const merged = {
    ...app,
    name,
    file: { ...file, services },
    source: overlay === undefined ? app.source : `${app.source} and ${basename(overlay)}`,
    notes: overlay === undefined ? [missingOverlayNote(app.source, env), ...notes] : notes,
  };
  return withEnvironmentSecrets(merged, env, host);
}

function mergedFile(folder: string, path: string, overlay: string | undefined) {
  const texts = new Map([path, overlay ?? ''].map((one) => [basename(one), one === '' ? '' : textIn(one)]));
  const [name = '', overlayName = ''] = texts.keys();
  const places = placesIn(folder);

  const read = (named: string): string => new LocalProject(folder).textAt(named);
  const parsed = parseWithOverlay(texts.get(name)!, texts.get(overlayName)!, { ...places, read });
  if (parsed.ok) return { ...parsed.value, file: withBuild(parsed.value.file, places) };

  const { ofFile, ofOverlay } = parsed.error;
  const problems = [
    ...ofFile.map((problem) => ({ file: name, ...problem })),
    ...ofOverlay.map((problem) => ({ file: overlayName, ...problem })),
  ];
  throw new InvalidFiles(problems, (file) => texts.get(file) ?? '');
}

/** A mistyped name would otherwise go unnoticed. */
export function missingOverlayNote(source: string, environment: string): string {
  return `there is no ${basename(overlayNamesOf(source, environment)[0]!)}, so ${environment} has the settings of ${source}`;
}
