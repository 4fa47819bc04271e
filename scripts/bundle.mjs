// Makes a few files of the hundreds that a peer consists of, because they load in half the time (docs/decisions/0068).
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { buildClientPackage } from './client-package.mjs';

const root = join(import.meta.dirname, '..');
const target = join(root, 'dist/program');

/** What `selfman start` runs, and the threads of further seats. */
const input = {
  start: join(root, 'dist/cli/commands/start.js'),
  threadMain: join(root, 'dist/peer/process/threads/threadMain.js'),
};

/** The command line looks whether an error is an `Exit`: so both must have the same one. */
const sharesExit = {
  name: 'shares exit',
  resolveId: (source) =>
    /^\.\.?\/exit\.js$/.test(source) ? { id: '../cli/exit.js', external: 'relative' } : undefined,
};

/** The page's files stand beside the bundle, and not three folders above as for the module that serves them. */
const findsPage = {
  name: 'finds page',
  transform: (code, id) => {
    if (id.endsWith('/pageFiles.js')) return code.replace("'../../../web/console/'", "'../web/console/'");
    if (id.endsWith('/runnerProcess.js')) return code.replace("'../../../runner/main.js'", "'../runner/main.js'");
    if (id.endsWith('/videoProcess.js')) return code.replace("'../../../video/server/main.js'", "'./video.js'");
    if (id.endsWith('/playerFiles.js')) return code.replace("'../../../web/player/'", "'../web/player/'");
    if (id.endsWith('/buildCommand.js')) return code.replace("'../../../dist/runner/build'", "'../runner/build'");
    if (id.endsWith('/clientPackage.js')) return code.replace("'../../../dist/client/package'", "'../client/package'");
    if (id.endsWith('/installerProcess.js')) return code.replace("'../../../dist/peer/", "'../peer/");
    return null;
  },
};

/** The terms of the packages that stand in the bundle must come with it. */
function licences(modules) {
  const packages = new Set(modules.map((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(id)?.[0]).filter(Boolean));
  return [...packages].sort().map((folder) => {
    const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
    const file = readdirSync(folder).find((one) => /^licen[cs]e/i.test(one));
    return `${name} ${version}\n\n${file === undefined ? '' : readFileSync(join(folder, file), 'utf8')}`;
  });
}

// The engine is native, and finds its library beside its own files.
const bundle = await rolldown({
  input,
  cwd: root,
  platform: 'node',
  external: ['lmdb'],
  plugins: [sharesExit, findsPage],
});
// Node keeps the source in memory, with two bytes for each character unless all are ASCII.
const compact = {
  comments: false,
  minify: { mangle: false, compress: false, codegen: { removeWhitespace: false, asciiOnly: true } },
};
rmSync(target, { recursive: true, force: true });
const { output } = await bundle.write({ dir: target, format: 'esm', chunkFileNames: '[name].js', ...compact });
await bundle.close();

// The video process shares no chunk with the peer. The externals are optional native helpers of ws.
const video = await rolldown({
  input: join(root, 'dist/video/server/main.js'),
  cwd: root,
  platform: 'node',
  external: ['bufferutil', 'utf-8-validate'],
  plugins: [findsPage],
});
output.push(...(await video.write({ file: join(target, 'video.js'), format: 'esm' })).output);
await video.close();
writeFileSync(join(target, 'LICENCES'), licences(output.flatMap(({ moduleIds }) => moduleIds ?? [])).join('\n---\n\n'));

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
  ...['frame', 'views', 'narrow'].map((name) => `src/web/console/styles/${name}.css`),
];
writeFileSync(join(pages, 'bundle/page.css'), styles.map((path) => readFileSync(join(root, path), 'utf8')).join('\n'));
writeFileSync(join(pages, 'bundle/LICENCES'), licences(scripts[0].moduleIds).join('\n---\n\n'));
