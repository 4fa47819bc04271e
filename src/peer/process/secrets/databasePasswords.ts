/** UNDO-3: a restore brings no replaced password of a database back. */

import { type App, dataNameOf, entryOf, referencesIn, releaseOf } from '../../../apps/hosting/index.ts';
import type { StoredService } from '../../../apps/hosting/service/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { localVariablesOf, withSecretsAsVariables } from './releaseVariables.ts';

/**
 * Gives a release the newest values of the secrets behind the passwords of some databases. Their clients get those too.
 * `databases`: their names, as `APP.SERVICE`.
 */
export function withNewestDatabasePasswords(
  app: App,
  number: number,
  databases: readonly string[],
  seal: SecretSeal,
): App {
  const release = releaseOf(app, number)!;
  const services = release.services.filter(({ name }) => databases.includes(dataNameOf(app.name, name)));
  const { spans } = localVariablesOf(release, seal);

  // A value of the release may be made of local variables, for which secrets can stand.
  const names = services
    .flatMap(passwordNamesOf)
    .flatMap((name) => entryOf(spans, name)?.map((span) => span.name) ?? name);
  const newest = Object.entries(app.secrets).filter(([name, sealed]) => names.includes(name) && seal.canOpen(sealed));
  if (newest.length === 0) return app;

  const opened = Object.fromEntries(newest.map(([name, sealed]) => [name, seal.open(sealed)]));
  const secrets = {
    ...release.secrets,
    ...Object.fromEntries(newest),
    ...withSecretsAsVariables(release, opened, seal).values,
  };
  return { ...app, releases: app.releases.map((one) => (one === release ? { ...release, secrets } : one)) };
}

function passwordNamesOf({ environment, secrets, container, login }: StoredService): readonly string[] {
  const file = container?.mounts.find(({ target }) => target === environment['POSTGRES_PASSWORD_FILE']);
  const templates = [environment['POSTGRES_PASSWORD'], file?.kind === 'text' ? file.text : undefined, login?.password];

  const references = templates.flatMap((template = '') => {
    const found = referencesIn(template);
    return found.ok ? found.value.map(({ name }) => name) : [];
  });
  return [...references, ...secrets.filter((name) => name === 'POSTGRES_PASSWORD')];
}
