// Makes dist/client/package: selfman/client, selfman/app, its testing and selfman/component as bundles, with their
// types. It is the package that peers give to their applications under the name selfman (docs/decisions/0099).
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { rolldown } from 'rolldown';

/** The entry points of the package, with their folders in dist. */
const entries = {
  client: 'sdk/client/node',
  app: 'sdk/appSdk',
  'app/testing': 'sdk/appSdk/testing',
  component: 'foundation/component',
};

export async function buildClientPackage(root) {
  const dist = join(root, 'dist');
  // Users' projects name this path in their package.json.
  const target = join(dist, 'client/package');
  rmSync(target, { recursive: true, force: true });
  // The client stays one file. The others must share one runtime of components.
  for (const names of [['client'], ['app', 'app/testing', 'component']]) {
    const input = Object.fromEntries(names.map((name) => [name, join(dist, entries[name], 'index.js')]));
    const bundle = await rolldown({ input, cwd: root, platform: 'node' });
    await bundle.write({ dir: target, format: 'esm', chunkFileNames: 'shared-[name].js' });
    await bundle.close();
  }
  const exports = { './package.json': './package.json' };
  for (const [name, folder] of Object.entries(entries))
    exports[`./${name}`] = { types: `./types/${folder}/index.d.ts`, default: `./${name}.js` };
  exports['.'] = exports['./client'];
  for (const [path, text] of declarationsFrom(
    Object.values(entries).map((folder) => join(dist, folder, 'index.d.ts')),
  )) {
    const copy = join(target, 'types', relative(dist, path));
    mkdirSync(dirname(copy), { recursive: true });
    writeFileSync(copy, text);
  }
  const { name, version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const manifest = { name, version, license, private: true, type: 'module', exports };
  writeFileSync(join(target, 'package.json'), JSON.stringify(manifest, undefined, 2));
}

/** Returns the text of these declaration files and of all that they import, by path. */
function declarationsFrom(paths) {
  const texts = new Map(paths.map((path) => [path, '']));
  for (const path of texts.keys()) {
    const text = readFileSync(path, 'utf8');
    texts.set(path, text);
    for (const [, source] of text.matchAll(/(?:from |import\(|import |module )['"](\.[^'"]+)\.[jt]s['"]/g)) {
      const imported = join(dirname(path), `${source}.d.ts`);
      if (!texts.has(imported)) texts.set(imported, '');
    }
  }
  return texts;
}
