/** The secrets that builds get. BUILD-1: no value is in a plan, an image, a cache or the output of a build. */
import type { AppPlan } from '../app.ts';
import type { Container } from '../service/index.ts';

const mountPattern = /--mount=(\S+)/g;

/** Returns the secret of an application that stands for the id of a mount, such as `npm_token` for `npm-token`. */
export function secretNameOfId(id: string): string {
  return id.replaceAll(/\W/g, '_');
}

/** Whether the mounts of its Dockerfile get the secrets of the application. A Compose file lists them instead. */
export function mountsAppSecrets({ source, hasOnlyOwnVariables }: Container): boolean {
  return source.kind === 'build' && !hasOnlyOwnVariables;
}

/** Returns the secrets that the builds of a plan name, apart from a Compose file. Variables in an id are not replaced. */
export function buildSecretsOf({ services, buildSecrets = [] }: AppPlan): readonly string[] {
  const ids = services.flatMap(({ container }) =>
    container?.source.kind === 'build' && mountsAppSecrets(container) ? secretIdsIn(container.source.dockerfile) : [],
  );

  return [...buildSecrets, ...ids.map(secretNameOfId)];
}

function secretIdsIn(dockerfile: string): readonly string[] {
  const code = dockerfile.replaceAll(/^[ \t]*#.*/gm, '');

  return [...code.matchAll(mountPattern)].flatMap(([, mount]) => {
    const options = mount!.replaceAll(/["']/g, '').split(',');
    const find = (name: RegExp): string | undefined => options.find((one) => name.test(one))?.replace(name, '');
    const id = find(/^(source|src)=/) ?? find(/^id=/) ?? find(/^(target|dst|destination)=(.*\/)?/);

    return options.includes('type=secret') && id ? [id] : [];
  });
}
