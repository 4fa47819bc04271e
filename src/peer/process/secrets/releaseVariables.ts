import { z } from 'zod';
import {
  type App,
  entryOf,
  isRollingOut,
  type LocalVariables,
  localVariablesName,
  type Release,
  releaseOf,
  releaseValuePrefix,
  secretNamesOf,
  shapeOfVariable,
  unusedSecrets,
  withVariables,
} from '../../../apps/hosting/index.ts';
import { attempt } from '../../../foundation/base/index.ts';
import type { OverriddenSecret, VariableReport } from '../../../management/httpApi/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { differingSecrets, secretsAsIn } from './releaseSecrets.ts';

const position = z.number().int().min(0);
const schema: z.ZodType<LocalVariables> = z.object({
  variables: z.array(
    z.object({
      name: z.string(),
      source: z.string(),
      hasValue: z.boolean(),
      isOfEnvFile: z.boolean(),
      isChangeable: z.boolean(),
    }),
  ),
  spans: z.record(
    z.string().startsWith(releaseValuePrefix),
    z.array(z.object({ name: z.string(), start: position, length: position })),
  ),
});

/** Returns none if the release is from an older client or has no Compose file, or if its values cannot be opened. */
export function localVariablesOf(release: Release | undefined, seal: SecretSeal): LocalVariables {
  const sealed = release && entryOf(release.secrets, localVariablesName);
  const json = sealed === undefined ? undefined : attempt(() => JSON.parse(seal.open(sealed)));

  return schema.safeParse(json).data ?? { variables: [], spans: {} };
}

/** Returns the names of the secrets of an application, and of the variables of the release that serves or is about to. */
export function variableReportsOf(app: App, seal: SecretSeal): readonly VariableReport[] {
  const release = releaseOf(app, isRollingOut(app) ? app.rollout!.to : app.live);
  const parts = release === undefined ? [] : [...release.services, ...release.jobs];
  const namesIn = (part: (typeof parts)[number]): readonly string[] => [
    ...Object.keys(part.environment),
    ...secretNamesOf(part),
  ];

  const secrets = Object.keys(app.secrets);
  const unused = release === undefined ? secrets : unusedSecrets(release, secrets);
  const locals = localVariablesOf(release, seal).variables;
  const pending = release === undefined ? [] : differingSecrets(secretsAsIn(release, app), app.secrets, seal);

  const reportOf = (name: string): VariableReport => {
    const users = parts.filter((part) => namesIn(part).includes(name)).map((part) => part.name);
    const common = { name, hasSecret: secrets.includes(name), isUsed: true, isPending: pending.includes(name), users };

    const local = locals.find((one) => one.name === name);
    if (local !== undefined) return { ...common, source: 'local', localSource: local.source };

    const secretSource = shapeOfVariable(name) === undefined ? 'secret' : 'generated';
    if (common.hasSecret && !unused.includes(name)) return { ...common, source: secretSource };
    if (parts.some((part) => secretNamesOf(part).includes(name))) return { ...common, source: 'unset' };

    return users.length > 0 ? { ...common, source: 'file' } : { ...common, source: secretSource, isUsed: false };
  };

  const names = new Set([...secrets, ...pending, ...locals.map(({ name }) => name), ...parts.flatMap(namesIn)]);
  return [...names]
    .filter((name) => !name.startsWith(releaseValuePrefix))
    .sort()
    .map(reportOf);
}

/** Puts new secrets in the places of the local variables with their names. `values`: the changed ones, sealed. */
export function withSecretsAsVariables(
  release: Release,
  secrets: Readonly<Record<string, string | undefined>>,
  seal: SecretSeal,
): { readonly values: Release['secrets']; readonly overridden: readonly OverriddenSecret[] } {
  const known = localVariablesOf(release, seal);
  const named = known.variables.filter(({ name }) => entryOf(secrets, name) !== undefined);
  const changes = new Map(named.filter(({ isChangeable }) => isChangeable).map(({ name }) => [name, secrets[name]!]));
  const overridden = named.map(({ name, source }) => ({ name, source, isApplied: changes.has(name) }));
  if (changes.size === 0) return { values: {}, overridden };

  const values: Record<string, string> = {};
  const spans = { ...known.spans };
  for (const [value, places] of Object.entries(known.spans)) {
    const sealed = entryOf(release.secrets, value);
    if (sealed === undefined || !places.some(({ name }) => changes.has(name))) continue;

    const changed = withVariables(seal.open(sealed), places, changes);
    values[value] = seal.seal(changed.text);
    spans[value] = changed.spans;
  }

  const variables = known.variables.map((one) =>
    changes.has(one.name) ? { ...one, hasValue: changes.get(one.name) !== '' } : one,
  );
  values[localVariablesName] = seal.seal(JSON.stringify({ variables, spans }));
  return { values, overridden };
}
