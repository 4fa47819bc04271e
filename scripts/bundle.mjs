// Makes a few files of the hundreds that each program consists of, because they load in half the time (docs/decisions/0068).
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { rolldown } from 'rolldown';
import { buildClientPackage } from './client-package.mjs';

const root = join(import.meta.dirname, '..');
const dist = join(root, 'dist');
const target = join(dist, 'program');

/**
 * Modules that stay outside the bundles. The command line looks whether an error is an `Exit`, so all must have the same
 * one. Simulations and trials load further modules, which import the simulator themselves.
 */
const shared = ['cli/core/exit.js', 'cli/simulation/simulate.js', 'cli/commands/trial.js'].map((file) =>
  join(dist, file),
);

/** Modules that start another program, with its path from there and the path of its bundle. */
const launchers = [
  ['peerThreads.js', '../threadMain.js', 'threadMain.js'],
  ['runnerProcess.js', '../../../apps/runner/main.js', 'runner/main.js'],
  ['volumeProcess.js', '../blocks/main.js', 'blocks/main.js'],
  ['videoProcess.js', '../../../video/server/main.js', 'video.js'],
];

/** Lets the modules of a bundle in `folder` find the files around them, as if they had not moved. */
function keepsPaths(folder) {
  return {
    name: 'keeps paths',
    resolveId: (source, importer = '') => {
      const path = join(dirname(importer), source);
      return shared.includes(path) ? { id: relative(folder, path), external: true } : undefined;
    },
    transform: (code, id) => {
      if (!id.startsWith(dist) || !code.includes('import.meta.url')) return null;

      const [, program, bundled] = launchers.find(([name]) => name === basename(id)) ?? [];
      const launching = program ? code.replace(program, relative(dirname(id), join(target, bundled))) : code;
      return launching.replaceAll('import.meta.url', `new URL('${relative(folder, id)}', import.meta.url).href`);
    },
  };
}

/** Writes the bundle of some programs into a folder of `target`. Returns the ids of its modules. */
async function bundle(name, input, external) {
  const folder = join(target, name);
  const build = await rolldown({
    input,
    external,
    cwd: dist,
    platform: 'node',
    makeAbsoluteExternalsRelative: false,
    plugins: [keepsPaths(folder)],
  });

  // Node keeps the source in memory, with two bytes for each character unless all are ASCII.
  const { output } = await build.write({
    dir: folder,
    format: 'esm',
    chunkFileNames: '[name].js',
    comments: false,
    minify: { mangle: false, compress: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  });
  await build.close();

  return output.flatMap(({ moduleIds }) => moduleIds ?? []);
}

/** Writes a program that a peer copies into a jail, with all its dependencies. Returns the ids of its modules. */
async function bundleAlone(input, file) {
  const build = await rolldown({ input, cwd: dist, platform: 'node' });

  const { output } = await build.write({ file, format: 'esm', comments: false, codeSplitting: false });
  await build.close();

  return output[0].moduleIds;
}

/** Writes packages with their dependencies as one module that exports them by name. Returns the ids of its modules. */
async function inline(sources, file) {
  const lines = Object.entries(sources).map(([name, source]) => `export { default as ${name} } from '${source}';`);
  const entry = lines.join('\n');
  const plugin = {
    name: 'entry',
    resolveId: (id) => (id === file ? id : null),
    load: (id) => (id === file ? entry : null),
  };
  const build = await rolldown({ input: file, cwd: root, platform: 'node', plugins: [plugin] });

  const { output } = await build.write({ file, format: 'esm', comments: false });
  await build.close();

  return output[0].moduleIds;
}

/** Whether an import names a package, other than those that most commands load. */
function isOtherPackage(source) {
  return !/^([./]|(commander|yaml|zod)\b)/.test(source);
}

/** The terms of the packages that stand in the bundle must come with it. */
function licences(modules) {
  const packages = new Set(modules.map((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id)?.[0]).filter(Boolean));
  return [...packages].sort().map((folder) => {
    const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
    return `${name} ${version}\n\n${file === undefined ? '' : readFileSync(join(folder, file), 'utf8')}`;
  });
}

rmSync(target, { recursive: true, force: true });

// Released peers would need `upgrade --fetch` for a further dependency.
const signer = join(root, 'node_modules/aws4fetch/dist/aws4fetch.esm.mjs');
copyFileSync(signer, join(dist, 'management/backup/bucket/signer.js'));

const negotiatorPath = join(dist, 'apps/runner/ingress/compression/negotiator.js');
const negotiator = await inline({ Negotiator: 'negotiator' }, negotiatorPath);

const mailer = await inline(
  { MailComposer: 'nodemailer/lib/mail-composer', SmtpConnection: 'nodemailer/lib/smtp-connection' },
  join(dist, 'peer/process/alerts/nodemailer.js'),
);

// The engine is native, and so are the optional helpers of ws.
const bundled = [
  await bundle('.', { start: './cli/launch/start.js', threadMain: './peer/process/threadMain.js' }, ['lmdb']),
  await bundle('.', { video: './video/server/main.js' }, ['bufferutil', 'utf-8-validate']),
  await bundle('runner', './apps/runner/main.js', isOtherPackage),
  await bundle('blocks', './apps/runner/blocks/main.js', isOtherPackage),
  await bundle('cli', './cli/commandLine.js', isOtherPackage),
  await bundleAlone('./cli/planner/main.js', join(target, 'planner.mjs')),
];
writeFileSync(
  join(target, 'LICENCES'),
  licences([signer, ...negotiator, ...mailer, ...bundled.flat()]).join('\n---\n\n'),
);

await buildClientPackage(root);

/**
 * A content security policy may forbid `new Function`. And the player never inspects its components, but a bundler
 * cannot remove the methods of `System` that do.
 */
const forPlayer = {
  name: 'for the player',
  load: (id) => {
    if (id.endsWith('/base/canCompile.js')) return 'export const canCompile = false;';
    return id.includes('/component/reflection/') ? 'export {};' : null;
  },
};

// The files that peers serve under /.tv/, and the entry point selfman/player.
const player = join(root, 'dist/web/player');
const hls = join(root, 'node_modules/hls.js/dist/hls.light.min.js');
const modules = [hls];
for (const [entry, name, format] of [
  ['embed.js', 'player.js', 'iife'],
  ['index.js', 'swarm.js', 'esm'],
]) {
  const script = await rolldown({
    input: join(player, entry),
    cwd: root,
    plugins: [forPlayer],
    shimMissingExports: true,
    logLevel: 'silent',
  });
  const written = await script.write({ file: join(player, 'bundle', name), format, minify: true });
  await script.close();
  modules.push(...written.output[0].moduleIds);
}
copyFileSync(hls, join(player, 'bundle/hls.js'));
writeFileSync(join(player, 'bundle/LICENCES'), licences(modules).join('\n---\n\n'));

// The console: one script and one style sheet.
const pages = join(root, 'dist/web/console');
const page = await rolldown({ input: join(pages, 'page.js'), cwd: root });
// Browsers send an Origin header for a module, which the peer refuses behind a proxy that changes the host.
const { output: scripts } = await page.write({ file: join(pages, 'bundle/page.js'), format: 'iife', minify: true });
await page.close();
const styles = [
  'src/web/base.css',
  'node_modules/uplot/dist/uPlot.min.css',
  ...['frame', 'views', 'apps', 'narrow'].map((name) => `src/web/console/styles/${name}.css`),
];
writeFileSync(join(pages, 'bundle/page.css'), styles.map((path) => readFileSync(join(root, path), 'utf8')).join('\n'));
writeFileSync(join(pages, 'bundle/LICENCES'), licences(scripts[0].moduleIds).join('\n---\n\n'));
