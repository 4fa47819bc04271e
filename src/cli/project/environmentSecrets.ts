import { join } from 'node:path';
import { variantsOf } from '../../apps/hosting/document/index.ts';
import { shellWord } from '../../foundation/base/index.ts';
import { Exit } from '../core/exit.ts';
import { type DeployedApp, secretFilesIn, textIn } from './appFolder.ts';
import type { ComposeHost } from './composeApp.ts';
import { parseEnvFile } from './envFile.ts';

/** The files that are not meant for another environment. */
export const productionFilePattern = /^\.env(\.prod(uction)?)?(\.local)?$/;

/** Gives an environment without a Compose file the values of `.env.ENV` as its secrets. */
export async function withEnvironmentSecrets(
  app: DeployedApp,
  environment: string,
  host: ComposeHost,
): Promise<DeployedApp> {
  const withNote = (note: string): DeployedApp => ({ ...app, notes: [...app.notes, note] });
  const present = secretFilesIn(app.folder);
  const names = variantsOf(environment).map((variant) => `.env.${variant}`);

  const name = names.find((one) => present.includes(one));
  if (name === undefined)
    return present.length === 0
      ? app
      : withNote(`there is no ${names.join(' and no ')}, so ${app.name} gets no values from a file`);

  const path = join(app.folder, name);
  const values = parseEnvFile(textIn(path));
  if (!values.ok)
    throw new Exit(2, `${name} has an invalid line. Write NAME=value in each line. Nothing was deployed.`);

  const keys = Object.keys(values.value);
  if (keys.length === 0) return withNote(`${name} has no values`);
  if (!(await host.setupOf(app.name)).takesSecrets)
    return withNote(
      `Warning: this peer is too old to take ${name}. Run: selfman secrets set ${app.name} --file ${shellWord(path)}`,
    );

  return { ...withNote(`${name} sets the secrets ${keys.join(', ')}`), secrets: values.value };
}
