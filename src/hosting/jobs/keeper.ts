import type { AppPlan, Service } from '../app.ts';

/** Returns the service whose kept folder a run gets: the first such service among `preferred`, or else among all. */
export function keeperFor({ services }: AppPlan, preferred: readonly string[] = []): Service | undefined {
  const keepers = services.filter(({ keep }) => keep !== undefined);
  return keepers.find(({ name }) => preferred.includes(name)) ?? keepers[0];
}
