import { type App, type AppPlan, releaseOf, requestedOf } from '../app.ts';
import { hasInstances } from '../service/index.ts';

/** Returns a sentence for each service that a plan takes from several instances to one. */
export function instanceDropsOf(app: App, { services }: AppPlan): readonly string[] {
  const live = releaseOf(app, app.live)?.services.filter(hasInstances) ?? [];

  return services.filter(hasInstances).flatMap((service) => {
    const former = live.find(({ name }) => name === service.name);
    const before = former === undefined ? 1 : requestedOf(app, former).min;
    if (before === 1 || requestedOf(app, service).max > 1) return [];

    const setting = service.container?.hasOnlyOwnVariables ? 'scale' : 'instances';
    return `${service.name} goes from ${before} instances to 1. To keep them, give it ${setting}: ${before} and deploy again.`;
  });
}
