/** Runs `buildah` in its jail, without a peer. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { BuildCaches } from '../../src/apps/runner/drivers/container/build/buildCaches.ts';
import { buildImage } from '../../src/apps/runner/drivers/container/build/imageBuild.ts';
import { blobFolderOf, hexOf, ImageStore } from '../../src/apps/runner/drivers/container/images/imageStore.ts';
import { Machine, remove } from '../../src/apps/runner/machine/index.ts';
import { pack } from '../../src/apps/runner/release/index.ts';
import { buildahOf } from '../fixtures/containers/buildahVersions.ts';
import { sized } from '../fixtures/size.ts';
import { testMsMax } from '../fixtures/testBed/bedForTest.ts';

const options = { timeout: testMsMax };
const secrets = { npm_token: 'npm_private-token', KEY: "first private line\nit's the $second\n", unused: 'private' };
const base = `FROM scratch
COPY busybox /bin/busybox
RUN ["/bin/busybox", "--install", "-s", "/bin"]
RUN mkdir -m 777 /out && echo kept > /kept
`;
const origins = sized<readonly (keyof typeof buildahOf)[]>({
  small: ['Debian 12'],
  large: ['Debian 13', 'conda-forge', 'Debian 12'],
});

describe.each(origins)('BUILD-1 with the buildah of %s', (origin) => {
  let data: string;
  let machine: Machine;
  let store: ImageStore;

  beforeAll(async () => {
    data = mkdtempSync(join(tmpdir(), 'selfman-build-secrets-'));
    for (const folder of ['apps/run', 'bin', 'project']) mkdirSync(join(data, folder), { recursive: true });
    cpSync('/bin/busybox', join(data, 'project/busybox'));
    symlinkSync(await buildahOf[origin](), join(data, 'bin/buildah'));
    vi.stubEnv('PATH', join(data, 'bin') + delimiter + process.env['PATH']);

    machine = new Machine({ data, folder: join(data, 'apps/run'), isSecured: false }, () => undefined);
    store = new ImageStore(join(data, 'apps/images'));
  }, testMsMax);

  afterAll(() => {
    vi.unstubAllEnvs();
    return remove(data);
  });

  async function build(steps: string, say: (line: string) => void, signal = new AbortController().signal) {
    const file = join(data, 'release.tgz');
    writeFileSync(file, await pack(join(data, 'project'), 2 ** 24));

    const source = { kind: 'build', context: '.', dockerfile: base + steps, args: {}, secrets } as const;
    const request = { app: 'shop', platform: undefined, logins: '', source, file };

    return store.withScratch((scratch) =>
      new BuildCaches(join(store.folder, 'builds')).use('shop', (cache) =>
        buildImage({ machine, store, scratch, signal, say }, request, cache),
      ),
    );
  }

  const filesWithSecrets = () => String(spawnSync('grep', ['-rlE', 'private.token|private line', data]).stdout);

  test('steps get files and variables, and no value is in the output, the image or the cache', options, async () => {
    const steps = `RUN --mount=type=secret,id=npm-token,required stat -c 'default %a %u' /run/secrets/npm-token && cat /run/secrets/* && echo
RUN --mount=type=secret,id=KEY,target=/kept sed 's/^/> /' /kept
USER 999
WORKDIR /out
RUN --mount=type=secret,id=KEY,target=key,uid=999,gid=8,mode=0440 echo "own $(stat -c '%a %u %g' key) $(wc -c < key)"
RUN --mount=type=secret,id=KEY,env=A --mount=type=secret,id=npm_token,env=B --mount=type=secret,id=none,env=C <<EOF
echo "variables $(printf %s "$A" | wc -c) $B $(printenv C || echo unset)"
EOF
RUN --mount=type=secret,id=npm_token,env=B ["sh", "-c", "echo json $B"]
RUN echo "later $(cat /kept) [$A$B$(ls /out)$(ls /run/secrets /.selfman* 2> /dev/null)$(env | grep SELFMAN)]"`;
    const lines: string[] = [];

    const digest = await build(steps, (line) => lines.push(line));

    const bytes = secrets.KEY.length;
    const expected = ['default 400 0', '***', '> ***', `own 440 999 8 ${bytes}`, `variables ${bytes} *** unset`];
    expect(lines).toEqual(expect.arrayContaining([...expected, 'json ***']));
    expect(lines.find((line) => line.startsWith('later'))).toMatch(/^later kept \[(\/run\/secrets:)?\]$/);
    expect(lines.join('\n')).not.toMatch(/private|second/);
    expect(filesWithSecrets()).toBe('');

    for (const layer of (await store.manifestOf(digest)).layers) {
      const packed = readFileSync(join(blobFolderOf(store.folder, digest), hexOf(layer.digest)));
      expect(/private.token|private line/.test(String(gunzipSync(packed)))).toBe(false);
    }
  });

  test('a cancelled step leaves no value, and none is on a command line', options, async () => {
    const cancel = new AbortController();
    let commandLines = '';
    const onLine = (line: string): void => {
      if (line !== 'waiting') return;

      commandLines = String(execFileSync('ps', ['-ewwo', 'args']));
      cancel.abort(new Error('the client has left'));
    };

    const steps = 'RUN --mount=type=secret,id=npm_token,env=B,target=/token echo waiting; sleep 300';
    await expect(build(steps, onLine, cancel.signal)).rejects.toThrow('the client has left');

    expect(commandLines).toContain('--secret=id=0');
    expect(commandLines).not.toContain(secrets.npm_token);
    expect(filesWithSecrets()).toBe('');
  });
});
