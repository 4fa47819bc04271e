import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { containerRoot } from '../../src/apps/runner/machine/isolation/containerUsers.ts';
import { processWith, readProcFile } from '../../src/apps/runner/machine/processTable.ts';
import { buildahOf } from '../fixtures/containers/buildahVersions.ts';
import { runnerOf, startWithImages } from '../fixtures/containers/containerBed.ts';
import { deployFiles, type Files, runIn, shellOf, writeFiles } from '../fixtures/containers/projects.ts';
import type { Registry } from '../fixtures/containers/registry.ts';
import { sized } from '../fixtures/size.ts';
import { bedForFile, testMsMax } from '../fixtures/testBed/bedForTest.ts';
import { eventually } from '../fixtures/testBed/dataChecks.ts';
import { processesIn } from '../fixtures/testBed/namespaceProcesses.ts';

const options = { timeout: testMsMax };
const appFile = { 'selfman.yaml': 'services:\n  web: { dockerfile: Dockerfile, instances: 1 }\n' };
const bed = bedForFile({ machines: 1 });
let registry: Registry;

const build = (app: string, Dockerfile: string, more: Files = {}) =>
  deployFiles(bed.first, app, { ...appFile, Dockerfile, ...more });
const digestIn = (output: string) => /web: (sha256:\w+)/.exec(output)![1];
const downloads = () =>
  readFileSync(`${bed.clients.home}/registry-${registry.address}/log`, 'utf8').match(
    /"GET \S+\/blobs\/\S+ \S+ 200 \d{6}/g,
  )!.length;

async function useBuildahOf(origin: keyof typeof buildahOf): Promise<void> {
  await bed.first.run(`ln -sf ${await buildahOf[origin]()} bin/buildah`);
  await bed.first.run('rm -rf a/apps/images/builds/*');
}

beforeAll(async () => {
  registry = await startWithImages(bed, { busybox: 'busybox', debian: 'debian' });
}, testMsMax);

const ordinary = `# syntax=docker/dockerfile:1
ARG BASE=busybox
FROM missing AS unused
FROM --platform=$BUILDPLATFORM $BASE AS Tools
ARG TARGETOS WORD=default
WORKDIR /out
RUN --mount=type=cache,target=/cache,sharing=locked --mount=source=input,target=input <<EOF
echo -n x >> /cache/runs
echo $TARGETOS $WORD $(cat input /cache/runs) > made
EOF
FROM $BASE AS wanted
COPY --from=busybox /seeded/file /from-image
COPY <<EOF /document
"$FROM_IMAGE" \\$5
EOF
RUN --mount=from=tools,source=/out,target=/mnt cp /mnt/made /mounted && rm -r /seeded && mkdir /seeded
COPY --link --from=tools --chown=app:mail --chmod=640 /out/made /made
COPY . /context
USER app
RUN cat /context/input
HEALTHCHECK CMD touch /tmp/checked
FROM missing
`;

const origins = sized<readonly (keyof typeof buildahOf)[]>({
  small: ['Debian 12'],
  large: ['Debian 13', 'conda-forge', 'Debian 12'],
});

describe.each(origins)('with the buildah of %s', (origin) => {
  beforeAll(() => useBuildahOf(origin), testMsMax);

  test('an ordinary Dockerfile works, and only changed steps run again', options, async () => {
    const deploy = (input: string, word: string) =>
      deployFiles(bed.first, 'shop', {
        'compose.yaml': `services:\n  web:\n    build: { context: web, target: wanted, args: { WORD: ${word} } }\n    ports: ["80:80"]\n`,
        'web/Dockerfile': ordinary,
        'web/.dockerignore': 'Dockerfile\n**/*.log\n',
        'web/left.log': '',
        'web/input': input,
      });
    const shell = (line: string) => shellOf(bed.first, 'shop', `echo $(${line})`);

    const first = await deploy('one ', 'given');
    expect(await shell('cat /made /from-image /document')).toBe('linux given one x seed "yes" $5');
    expect(await shell('stat -c %u:%g:%a /made /document')).toBe('999:8:640 0:0:644');
    expect(await shell('ls /context; ls /seeded; ls /tmp')).toBe('input checked');

    const downloaded = downloads();
    const again = await deploy('one ', 'given');
    expect(again).toContain('Using cache');

    // Newer versions repeat a step with a bind mount, although its files have not changed.
    const repeats = origin === 'Debian 12' ? '' : 'x?';
    if (repeats === '') expect(digestIn(again)).toBe(digestIn(first));

    await deploy('two ', 'given');
    expect(await shell('cat /made /mounted')).toMatch(new RegExp(`^(linux given two xx${repeats}) \\1$`));

    await deploy('two ', 'other');
    expect(await shell('cat /made /mounted')).toMatch(new RegExp(`^(linux other two xxx${repeats}) \\1$`));
    expect(downloads()).toBe(downloaded);

    const cache = join(bed.first.home, 'a/apps/images/builds/shop');
    expect(existsSync(cache)).toBe(true);
    await bed.first.selfman('apps remove shop');
    await eventually(async () => expect(existsSync(cache)).toBe(false));
  });

  test('mounts leave the image as it was, also with cached steps, and a wildcard needs no match', options, async () => {
    const dockerfile = `FROM busybox AS wheels
RUN mkdir /out && echo made > /out/x
FROM busybox
WORKDIR /app
COPY .npmrc* ./
COPY Docker* .env* ./
ARG NAME=v-d
WORKDIR /\${NAME#v-}
ENV TEXT="\${NAME/v-d/kept}"
RUN echo $TEXT > x
WORKDIR /app
USER app
RUN --mount=type=cache,target=/d --mount=type=secret,id=x,env=X test ! -e /d/x && test $(id -un) = app
USER root
RUN --mount=from=wheels,source=/out,target=/m --mount=source=input,target=input cat /m/x input > /made && ! touch input`;

    for (const input of ['one', 'two']) {
      await build('mounts', dockerfile, { input });
      expect(await shellOf(bed.first, 'mounts', 'echo $(ls /app; cat /d/x /made)')).toBe(
        `Dockerfile kept made ${input}`,
      );
    }
  });

  test('apt-get, useradd and su work, with the shell of the base image', options, async () => {
    const control = 'Package: greeting\nVersion: 1\nArchitecture: all\nMaintainer: a@example.org\nDescription: test\n';
    const dockerfile = `FROM debian
COPY package /package
RUN [[ -d /package ]] && dpkg-deb --build /package /greeting.deb && apt-get install -y /greeting.deb
RUN useradd -m worker && su worker -c 'greet > ~/said'
CMD ["sleep", "1000"]`;

    await deployFiles(bed.first, 'packages', {
      'compose.yaml': 'services:\n  web: { build: . }\n',
      Dockerfile: dockerfile,
      'package/DEBIAN/control': control,
      'package/usr/bin/greet': '#!/bin/sh\nid -un\n',
    });
    expect(await runIn(bed.first, 'packages', 'web', 'cat /home/worker/said')).toBe('worker');
  });

  test('a build reaches the outside, but no file and no port of its peer', options, async () => {
    const { home, address } = bed.first;
    writeFiles(home, { 'a/mark': 'of-the-host' });

    const closed = [`127.0.0.1 80`, `172.29.0.2 80`, `${address} 7401`].map((to) => `! timeout 3 nc ${to} -e true`);
    await build(
      'closed',
      `FROM busybox
ADD http://${registry.address}/v2/ /added
RUN wget -O- http://${registry.address}/v2/ && ! cat /host${home}/a/mark && ${closed.join(' && ')}`,
    );

    await expect(build('closed', 'FROM busybox\nADD http://127.0.0.1/ /x')).rejects.toThrow('connection refused');
    await expect(build('closed', `FROM oci-archive:${home}/a/mark`)).rejects.toThrow('invalid image');

    symlinkSync(join(home, 'a/mark'), join(home, 'closed/link'));
    const mounts = ['link', `${'../'.repeat(20)}${home}/a/mark`].map(
      (path) => `RUN --mount=source=${path},target=/x cat /x`,
    );
    // The copier of buildah exits when it cannot read the file. Its parent may notice that before it reads the reason.
    const unreadable = /no such file|reading ".*\/link": .*broken pipe/i;

    for (const step of ['COPY link /x\nRUN cat /x', ...mounts]) {
      writeFiles(home, { 'closed/Dockerfile': `FROM busybox\n${step}` });
      await expect(bed.first.selfman('deploy ./closed')).rejects.toThrow(unreadable);
    }
  });
});

test('buildah 1.24 is refused with the version that builds need', options, async () => {
  await useBuildahOf('conda-forge, 1.24');
  onTestFinished(() => useBuildahOf('Debian 12'));

  await expect(build('old', 'FROM busybox\nRUN true')).rejects.toThrow('needs buildah 1.28 or later');
});

test.each(['client', 'peer', 'runner'] as const)(
  'a build ends with its %s, and leaves nothing',
  options,
  async (killed) => {
    const { first } = bed;
    const compose = 'services:\n  web:\n    build: { context: ., args: { TOKEN: very-private } }\n';
    writeFiles(first.home, {
      'slow/compose.yaml': compose,
      'slow/Dockerfile': 'FROM busybox\nARG TOKEN\nRUN exec sleep 321',
    });

    const withWords = (pattern: RegExp) =>
      [...processesIn(first.namespace)].filter((pid) => pattern.test(readProcFile(pid, 'cmdline')));
    const client = first.spawn('env SELFMAN_DATA=./a selfman deploy ./slow');
    await eventually(async () => expect(withWords(/^sleep.321/)).toHaveLength(1));
    expect(readProcFile(withWords(/^sleep.321/)[0]!, 'status')).toContain(`Uid:\t${containerRoot}`);
    expect(withWords(/very-private/)).toEqual([]);

    const building = withWords(/buildah|sleep.321/);
    if (killed === 'peer') await first.stopPeer('SIGKILL');
    else process.kill(killed === 'client' ? client.pid! : await runnerOf(first), 'SIGKILL');

    await eventually(async () => expect(building.filter((pid) => processWith(pid)?.isDead === false)).toEqual([]));
    expect(readFileSync('/proc/mounts', 'utf8')).not.toContain(first.home);

    if (killed === 'peer') await first.startPeer();
    await eventually(() => build('slow', 'FROM busybox\nRUN touch /again'));
  },
);
