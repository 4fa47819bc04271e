import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RunnerRig } from '../fixtures/peers/runnerRig.ts';
import { sized } from '../fixtures/size.ts';

const limitMs = 600_000;

const patch = `diff --git a/node_modules/ms/added.js b/node_modules/ms/added.js
new file mode 100644
index 0000000..1111111
--- /dev/null
+++ b/node_modules/ms/added.js
@@ -0,0 +1 @@
+module.exports = 'patched';
`;

/** The command that writes the lock file, and the one that starts the program. */
const managers = [
  ['npm', 'npm install --package-lock-only --ignore-scripts', 'npm start --silent'],
  [
    'Yarn 1',
    'npx --yes yarn@1 install --ignore-scripts --registry "$(npm config get registry)"',
    'yarn --silent start',
  ],
  [
    'Yarn 4',
    'YARN_NPM_REGISTRY_SERVER=$(npm config get registry | sed s,/$,,) npx --yes --package=@yarnpkg/cli-dist@4.5.3 yarn install --mode=update-lockfile',
    'yarn start',
  ],
  ['pnpm 9', 'npx --yes pnpm@9 install --lockfile-only --ignore-scripts', 'pnpm --silent start'],
] as const;

describe.each(sized<readonly ('jail' | 'user')[]>({ small: ['jail'], large: ['jail', 'user'] }))(
  'with isolation %s',
  (isolation) => {
    let rig: RunnerRig;
    beforeAll(() => {
      rig = new RunnerRig(isolation);
    });
    afterAll(() => rig.stop());

    test.each(managers)(
      'a project for %s with husky and patch-package gets its locked versions, its patch and its install scripts',
      async (_name, lock, start) => {
        const manifest = {
          name: 'shop',
          version: '1.0.0',
          scripts: { start: 'node main.js', prepare: 'husky', postinstall: 'patch-package' },
          dependencies: { ms: '2.1.2', native: 'file:native.tgz' },
          devDependencies: { husky: '^9.1.7', 'patch-package': '^8.0.0' },
        };
        const native = rig.write({
          'package/package.json': '{"name":"native","version":"1.0.0","scripts":{"postinstall":"echo 7 > built.json"}}',
        });
        const folder = rig.write({
          'package.json': JSON.stringify(manifest),
          'native.tgz': execFileSync('tar', ['-cz', '-C', native, 'package']),
          'patches/ms+2.1.2.patch': patch,
          'main.js':
            "console.log(require('ms/package.json').version, require('ms/added'), require('native/built.json'))",
          Procfile: `web: ${start}`,
        });
        // Without the lock file the range would give a later version.
        const widen = `sed -i -E 's/("ms": ?"|specifier: |^"?ms@(npm:)?|^    ms: "npm:)2.1.2/\\1^2.1.2/' package.json *lock*`;
        execFileSync('sh', ['-c', `${lock} && ${widen}`], { cwd: folder });
        expect(await rig.run(await rig.release(folder), `${start} 2>&1 | tail -n 20`)).toMatch(/^2\.1\.2 patched 7$/m);
      },
      limitMs,
    );
  },
);
