import { httpPortAmong } from '../../service/index.ts';
import type { AppFile } from '../appFile.ts';
import { newService } from '../defaults.ts';
import { unlimitedMemoryBytes } from '../limits.ts';
import { parsePort } from '../readers/tcpFields.ts';

/** Returns the plan for a folder with only a Dockerfile. */
export function planOfDockerfile(dockerfile: string): AppFile {
  const source = { kind: 'build', context: '.', dockerfile, args: {} } as const;
  const container = {
    source,
    port: httpPortAmong(exposedPortsIn(dockerfile)),
    mounts: [],
    hasNoMemoryLimit: true,
  } as const;
  const web = { ...newService('web'), path: '/', memoryBytes: unlimitedMemoryBytes, container };

  return { name: '', build: '', prepare: '', services: [web], jobs: [], hasAllSecrets: true };
}

/** Only the built image tells the ports of its base, and those that variables name. */
function exposedPortsIn(dockerfile: string): readonly number[] {
  const lastStage = dockerfile
    .replaceAll(/\\\r?\n/g, ' ')
    .split(/^[ \t]*FROM\s/im)
    .at(-1)!;
  const words = [...lastStage.matchAll(/^[ \t]*EXPOSE[ \t](.*)/gim)].flatMap(([, list]) => list!.split(/\s+/));

  return words.flatMap((word) => parsePort(word.replace(/\/tcp$/i, '')) ?? []);
}
