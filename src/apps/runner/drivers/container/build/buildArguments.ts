import type { Variables } from './expansion.ts';

const proxyPattern = /^(https?|ftp|all|no)_proxy$/i;
/** These would change how the shell or `buildah` works. */
const reservedPattern =
  /^(PATH|HOME|TMPDIR|PWD|IFS|GODEBUG|(LD|XDG|_?BUILDAH|_?CONTAINERS|STORAGE|SELFMAN_SECRET)_.*)$/;

/** Whether an argument can reach `buildah` as a variable. The others are written into the Dockerfile. */
export function canPassAsVariable(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name) && !reservedPattern.test(name);
}

/** Returns the proxy settings of the machine. `buildah` gives them to each step, and keeps them out of the image. */
export function proxyVariables(): Record<string, string> {
  const all = Object.entries(process.env as Record<string, string>);
  return Object.fromEntries(all.filter(([name]) => proxyPattern.test(name)));
}

/** Returns the arguments that every Dockerfile has. Both platforms are like `linux/arm/v7`. */
export function platformArguments(build: string, target: string): Variables {
  const entries = Object.entries({ BUILD: build, TARGET: target }).flatMap(([prefix, platform]) => {
    const [os = '', architecture = '', variant = ''] = platform.split('/');
    const parts = { PLATFORM: platform, OS: os, ARCH: architecture, VARIANT: variant };

    return Object.entries(parts).map(([name, value]) => [prefix + name, value] as const);
  });

  return new Map(entries);
}
