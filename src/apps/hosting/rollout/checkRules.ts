import type { Release } from '../app.ts';
import type { StoredService } from '../service/index.ts';

/** How the health checks of an instance are sent and judged. */
export interface CheckRules {
  readonly domains: readonly string[];
  /** The file names the path of the check. */
  readonly isExplicit: boolean;
  /** The instance must pass under its domain. Otherwise a status below 500 under its own address is enough. */
  readonly isStrict: boolean;
  /** For a container: its release has not served yet. */
  readonly isNew?: true;
}

/** Only a new release is checked strictly. One that has served must be able to start again. */
export function checkRulesOf({ wasLive, hasStrictChecks }: Release, service: StoredService): CheckRules {
  const isExplicit = service.isCheckExplicit === true;
  // Visitors of a service below another path never see the default path of the check.
  const isRelevant = isExplicit || service.path === service.check;
  return {
    domains: service.formerDomains ?? service.domains,
    isExplicit,
    isStrict: hasStrictChecks === true && !wasLive && isRelevant,
    ...(!wasLive && service.container && { isNew: true }),
  };
}
