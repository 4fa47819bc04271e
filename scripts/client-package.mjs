// Makes dist/client/package: the client in one file, with its types. It is the entry point selfman/client, and the
// package that peers give to their applications under the name selfman (docs/decisions/0099).
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { rolldown } from 'rolldown';

export async function buildClientPackage(root) {
  const dist = join(root, 'dist');
  const target = join(dist, 'client/package');
  rmSync(target, { recursive: true, force: true });
  const bundle = await rolldown({ input: join(dist, 'client/node/index.js'), cwd: root, platform: 'node' });
  await bundle.write({ file: join(target, 'client.js'), format: 'esm' });
  await bundle.close();
  for (const [path, text] of declarationsFrom(join(dist, 'client/node/index.d.ts'))) {
    const copy = join(target, 'types', relative(dist, path));
    mkdirSync(dirname(copy), { recursive: true });
    writeFileSync(copy, text);
  }
  const { name, version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const entry = { types: './types/client/node/index.d.ts', default: './client.js' };
  const exports = { '.': entry, './client': entry, './package.json': './package.json' };
  const manifest = { name, version, license, private: true, type: 'module', exports };
  writeFileSync(join(target, 'package.json'), JSON.stringify(manifest, undefined, 2));
}

/** Returns the text of a declaration file and of all that it imports, by path. */
function declarationsFrom(first) {
  const texts = new Map([[first, '']]);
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
