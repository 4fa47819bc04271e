import { type App, releaseOf } from '../../../hosting/index.ts';
import type { AppSetup } from '../../../httpApi/index.ts';

/** `baseDomain`: that of the policy. */
export function setupOf(app: App, baseDomain: string | undefined): AppSetup {
  const { name, releases, secrets, live } = app;
  const hasServed = releases.some(({ wasLive }) => wasLive);
  const remembered =
    releases.findLast((one) => one.remembered)?.remembered ?? (hasServed ? {} : { followsHints: true });

  const ownName = `${name}.${remembered.baseDomain}`;
  const services = releaseOf(app, live)?.services ?? [];
  const hasDefaultRoute = services.some(({ path, domains }) => path === '/' && domains.every((one) => one === ownName));

  return { secrets: Object.keys(secrets), remembered, baseDomain, hasDefaultRoute };
}
