import { type App, type Release, releaseOf } from '../../../hosting/index.ts';
import type { AppSetup } from '../../../httpApi/index.ts';
import type { SecretSeal } from './secretSeal.ts';
import { localVariablesOf } from './secrets/releaseVariables.ts';

/** `baseDomain`: that of the policy. */
export function setupOf(app: App, baseDomain: string | undefined, seal: SecretSeal): AppSetup {
  const { name, releases, secrets, live } = app;
  const hasServed = releases.some(({ wasLive }) => wasLive);
  const remembered =
    releases.findLast((one) => one.remembered)?.remembered ?? (hasServed ? {} : { followsHints: true });

  const ownName = `${name}.${remembered.baseDomain}`;
  const services = releaseOf(app, live)?.services ?? [];
  const hasDefaultRoute = services.some(({ path, domains }) => path === '/' && domains.every((one) => one === ownName));
  const liveDomains = services.flatMap((one) => one.domains.map((domain) => ({ service: one.name, domain })));

  const format = formatOf(releaseOf(app, live) ?? releases.at(-1));
  const localVariables = localVariablesOf(releaseOf(app, live), seal)
    .variables.filter(({ hasValue }) => hasValue)
    .map((one) => ({ name: one.name, isOfEnvFile: one.isOfEnvFile }));

  return {
    secrets: Object.keys(secrets),
    remembered,
    baseDomain,
    hasDefaultRoute,
    liveDomains,
    takesSecrets: true,
    localVariables,
    format,
  };
}

function formatOf(release: Release | undefined): NonNullable<AppSetup['format']> {
  if (release === undefined) return 'none';

  return release.services.some(({ container }) => container?.hasOnlyOwnVariables) ? 'compose' : 'other';
}
