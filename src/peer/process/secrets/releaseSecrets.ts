/** The secrets of releases, beside those that their application has for its next one. */
import {
  type App,
  type AppPlan,
  entryOf,
  expand,
  generatedSecretsOf,
  isPassable,
  type Job,
  type ReleaseContent,
  releaseValuePrefix,
} from '../../../apps/hosting/index.ts';
import { authSecretsOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';

type Secrets = App['secrets'];

function secretsOf({ secrets }: ReleaseContent, owner: 'application' | 'release'): Secrets {
  const ownerOf = (name: string): string => (name.startsWith(releaseValuePrefix) ? 'release' : 'application');
  return Object.fromEntries(Object.entries(secrets).filter(([name]) => ownerOf(name) === owner));
}

/** Returns the secrets of an application as one of its releases has them. Later generated ones stay, because data may need them. */
export function secretsAsIn(release: ReleaseContent, app: App): Secrets {
  return { ...generatedSecretsOf(app), ...secretsOf(release, 'application') };
}

export function listedSecrets({ services, jobs, buildSecrets = [] }: AppPlan): readonly string[] {
  const variables = [...services, ...jobs].flatMap(({ secrets }) => secrets);

  return [...new Set([...variables, ...services.flatMap(authSecretsOf), ...buildSecrets])];
}

/** Returns the secrets without which a release cannot be made again. */
function neededSecrets(release: ReleaseContent | undefined): readonly string[] {
  return release === undefined || release.hasAllSecrets ? [] : listedSecrets(release);
}

/** Whether a release lists a secret, or has a variable, a command or a file that cannot do without it. */
export function needsSecret(release: ReleaseContent | undefined, secret: string): boolean {
  if (release === undefined) return false;

  const parts = [...release.services, ...release.jobs].filter(({ references }) => references?.includes(secret));
  const passwords = parts.length === 0 ? [] : release.services.flatMap(({ login }) => login?.password ?? []);
  const templates = [...parts.flatMap(templatesOf), ...passwords];
  const needsValue = (template: string): boolean =>
    !expand(template, (name) => (name === secret ? undefined : name)).ok;

  return neededSecrets(release).includes(secret) || (isPassable(secret, release) && templates.some(needsValue));
}

/** Returns the texts that the runner expands when it starts a part. */
function templatesOf(part: StoredService | Job): readonly string[] {
  const own = [...Object.values(part.environment), part.command];
  const container = 'container' in part ? part.container : undefined;
  if (container === undefined) return own;

  const { entrypoint = [], command = [], check, mounts } = container;
  const files = mounts.flatMap((mount) => (mount.kind === 'text' ? mount.text : []));

  return [...own, ...entrypoint, ...command, ...(check?.test ?? []), ...files];
}

/** Returns the names that have different values, or only one. Equal values need not be sealed alike. */
export function differingSecrets(a: Secrets, b: Secrets, seal: SecretSeal): readonly string[] {
  const isSame = (name: string): boolean => {
    const first = entryOf(a, name);
    const second = entryOf(b, name);

    return first === second || (first !== undefined && second !== undefined && seal.isSame(first, second));
  };

  return Object.keys({ ...a, ...b })
    .filter((name) => !isSame(name))
    .sort();
}

/** Returns the secrets for a copy of a release. After a rollback it may need one that was removed meanwhile. */
export function secretsForCopy(release: ReleaseContent, newest: Secrets): Secrets {
  const own = Object.entries(release.secrets).filter(([name]) => needsSecret(release, name));

  return { ...Object.fromEntries(own), ...newest, ...secretsOf(release, 'release') };
}

/** Returns the values that a build may use: the secrets of its own application (ENV-1), and those of the deployment. */
export function openSecrets(
  app: App | undefined,
  values: Readonly<Record<string, string>> | undefined,
  seal: SecretSeal,
): ReadonlyMap<string, string> {
  const readable = Object.entries(app?.secrets ?? {}).filter(([, sealed]) => sealed === '' || seal.canOpen(sealed));
  const opened = readable.map(([name, sealed]) => [name, sealed && seal.open(sealed)] as const);

  return new Map([...Object.entries(values ?? {}), ...opened]);
}
