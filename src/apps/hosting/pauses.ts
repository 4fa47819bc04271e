/** Services that an operator has paused. They have no instances, also in later releases. */
import { type App, baseOf, releaseOf } from './app.ts';
import { isStepIn } from './containers/startOrder.ts';
import { hasInstances } from './service/index.ts';

/** Throws a sentence if the application has no service of that name that can pause. */
export function withPause(app: App, service: string, isPaused: boolean): App {
  const release = releaseOf(app, baseOf(app)) ?? app.releases.at(-1);
  const able = release?.services.filter((one) => hasInstances(one) && !isStepIn(release, one)) ?? [];
  const names = able.map(({ name }) => name);
  if (!names.includes(service))
    throw new Error(
      `${app.name} has no service ${service} that can pause. Only these can: ${names.join(', ') || 'none'}`,
    );

  const others = app.paused?.filter((name) => name !== service && names.includes(name)) ?? [];
  const paused = isPaused ? [...others, service] : others;

  return { ...app, paused: paused.length > 0 ? paused : undefined };
}
