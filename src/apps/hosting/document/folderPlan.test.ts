import { expect, test } from 'vitest';
import { planFrom } from './folderPlan.ts';
import { packageProblemIn } from './packageJson.ts';

const folder = (files: Record<string, string>) => ({
  has: (path: string) => path in files,
  read: (path: string) => files[path]!,
});

test.each([
  [{ 'server.js': '' }, 'node server.js', ''],
  [{ 'package.json': '{"scripts":{"start":"x","build":"y"}}' }, 'npm start', 'npm run build'],
  [{ 'package.json': '{"main":"app.js"}', 'app.js': '' }, 'node app.js', ''],
  [{ 'package.json': '{"dependencies":{"express":"5"}}', 'server.js': '' }, 'node server.js', 'npm install'],
  [{ 'package.json': '{"dependencies":{}}', 'yarn.lock': '', 'server.js': '' }, 'node server.js', ''],
  [{ Procfile: 'release: node migrate.js\nweb: node web.js\nworker: node work.js' }, 'node web.js', ''],
])('without a file, %j says how to run it', (files, command, build) => {
  const found = planFrom(folder(files as unknown as Record<string, string>))!;
  expect([found.file.services[0]!.command, found.file.build]).toEqual([command, build]);
});

test('pages without a program are served as they are, and an unknown folder is not guessed at', () => {
  expect(planFrom(folder({ 'dist/index.html': '' }))?.file.services[0]).toMatchObject({
    kind: 'files',
    folder: 'dist',
  });
  expect(planFrom(folder({ 'notes.txt': '' }))).toBeUndefined();
});

/** Returns the first service that a `package.json` implies, and its build command. */
function found(packages: readonly string[], scripts: Record<string, string>, others: Record<string, string> = {}) {
  const devDependencies = Object.fromEntries(packages.map((name) => [name, '*']));
  const files = { 'package.json': JSON.stringify({ scripts, devDependencies }), 'index.html': '', ...others };
  const { services, build } = planFrom(folder(files))!.file;
  return [services[0]!.command || services[0]!.folder, build];
}

test.each([
  ['vite', { dev: 'vite', build: 'vite build', preview: 'vite preview' }, 'dist'],
  ['react-scripts', { start: 'react-scripts start', build: 'react-scripts build' }, 'build'],
  ['gatsby', { develop: 'gatsby develop', start: 'npm run develop', build: 'gatsby build' }, 'public'],
  ['@11ty/eleventy', { start: 'npx eleventy --serve', build: 'eleventy' }, '_site'],
  ['webpack', { build: 'webpack' }, '.'],
])('the pages that %s builds are served, not those that it reads', (tool, scripts, served) => {
  expect(found([tool], scripts as Record<string, string>)).toEqual([served, 'npm run build']);
});

test('a program stays one, also if a tool builds its pages', () => {
  const build = 'vite build';
  expect(found(['vite'], { build, start: 'node server.js' })).toEqual(['npm start', 'npm run build']);
  expect(found(['vite'], { build }, { 'server.js': '' })).toEqual(['node server.js', 'npm run build']);
  expect(found(['vite', '@sveltejs/kit'], { build })[0]).toBe('.');
  expect(found(['vite', '@sveltejs/kit', '@sveltejs/adapter-static'], { build })[0]).toBe('build');
});

test('a program that a tool builds is run as its authors do in production', () => {
  const build = 'build';
  expect(found(['@nestjs/cli'], { build, start: 'nest start', 'start:prod': 'node dist/main' })[0]).toBe(
    'npm run start:prod',
  );
  expect(found(['nuxt'], { build })[0]).toBe('node .output/server/index.mjs');
  expect(found(['astro', '@astrojs/node'], { build, start: 'astro dev' })[0]).toBe('node dist/server/entry.mjs');
  expect(found(['vite', '@sveltejs/kit', '@sveltejs/adapter-node'], { build })[0]).toMatch(/ node build$/);
});

test('pages of a tool that is not known are served from where it has built them', () => {
  expect(found(['webpack'], { build: 'webpack' }, { 'dist/index.html': '' })).toEqual(['dist', 'npm run build']);
});

test.each([
  [{ scripts: { prepare: 'husky' } }, { 'package-lock.json': '{}' }],
  [{ scripts: { postinstall: 'patch-package' } }, { 'package-lock.json': '{}' }],
  [{ workspaces: ['packages/*'] }, { 'package-lock.json': '{}' }],
  [{}, { 'yarn.lock': '__metadata:\n  version: 8' }],
  [{}, { 'pnpm-lock.yaml': '' }],
  [{}, { 'yarn.lock': '', Procfile: 'web: yarn start' }],
])('%j with %j is built although it has no build script', (manifest, others) => {
  const files = { 'package.json': JSON.stringify(manifest), 'index.html': '', ...others };
  expect(planFrom(folder(files as Record<string, string>))?.file.build).toBe('npm install');
});

test('Angular, exported Next.js pages and a main file that the build makes are found', () => {
  const angular = (builder: string, options: object) => {
    const projects = { shop: { projectType: 'application', architect: { build: { builder, options } } } };
    return found([], { start: 'ng serve', build: 'ng build' }, { 'angular.json': JSON.stringify({ projects }) })[0];
  };
  expect(angular('@angular/build:application', {})).toBe('dist/shop/browser');
  expect(angular('@angular-devkit/build-angular:browser', { outputPath: 'www' })).toBe('www');
  expect(angular('@angular/build:application', { ssr: { entry: 'server.ts' } })).toBe(
    'node dist/shop/server/server.mjs',
  );
  const next = (settings: string) =>
    found(['next'], { start: 'next start', build: 'next build' }, { 'next.config.ts': settings })[0];
  expect([next('export default { output: "export" }'), next('// output: "export"')]).toEqual(['out', 'npm start']);
  const built = { 'package.json': '{"main":"dist/my app.js","scripts":{"build":"tsc"}}', 'public/index.html': '' };
  expect(planFrom(folder(built))?.file.services[0]?.command).toBe("node 'dist/my app.js'");
});

test('packages that cannot be installed are explained before anything is sent', () => {
  const problemOf = (manifest: object, others = {}) =>
    packageProblemIn(folder({ 'package.json': JSON.stringify(manifest), ...others }));
  const dependencies = { shared: 'workspace:*' };
  expect(problemOf({ dependencies })).toContain('Deploy the root of the repository');
  expect(problemOf({ dependencies, workspaces: ['*'] })).toContain('Add the lock file of pnpm or Yarn');
  expect(problemOf({ dependencies }, { 'pnpm-workspace.yaml': '', 'pnpm-lock.yaml': '' })).toBeUndefined();
  expect(packageProblemIn(folder({ 'package.json': '{,}' }))).toContain('not valid JSON');
});
