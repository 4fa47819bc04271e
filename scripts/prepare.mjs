// Makes the checkout ready: the right Node, the packages of the lockfile, the built program. Free of dependencies.
import '../bin/checkNode.js';
import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const isQuiet = process.argv.includes('--quiet');
const forceBuild = process.argv.includes('--build');
/** npm runs this itself after `npm install`, before `npm pack`, and where another project installs this one from git or a folder. */
const isForNpm = process.argv.includes('--for-npm');
const progressMs = 3_000;
const cache = join(root, '.cache');

/** What `npm pack --json` prints on standard output is read by programs. */
function say(text) {
  if (isForNpm) console.error(text);
  else if (!isQuiet) console.log(text);
}

function stop(text) {
  console.error(text);
  process.exit(1);
}

function fingerprint(paths) {
  const hash = createHash('sha256');
  for (const path of paths)
    hash
      .update(path)
      .update('\0')
      .update(readFileSync(join(root, path)))
      .update('\0');
  return hash.digest('hex');
}

/** True if `inputs` changed since the last time that `done` was called. */
function changed(name, mark) {
  const file = join(cache, name);
  return !existsSync(file) || readFileSync(file, 'utf8') !== mark;
}

/** What breaks off in the middle must not look like what was done before. */
function forget(name) {
  rmSync(join(cache, name), { force: true });
}

function remember(name, mark) {
  mkdirSync(cache, { recursive: true });
  writeFileSync(join(cache, name), mark);
}

/** Runs a step, and shows every few seconds that it goes on. Its output appears only if it fails. */
async function run(what, command, args) {
  const beganMs = performance.now();
  const progress = setInterval(
    () => say(`${what}: ${Math.round((performance.now() - beganMs) / 1000)} s ...`),
    progressMs,
  );
  const child = spawn(command, args, { cwd: root, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
  const [status, signal] = await once(child, 'close').catch((error) => stop(`${what} failed: ${error.message}`));
  clearInterval(progress);
  if (status === 0) return;
  process.stderr.write(output);
  if (signal !== null) stop(`${what} was stopped from outside (${signal}): try again.`);
  stop(`${what} failed: read the lines above, fix the cause and try again.`);
}

/** Whether npm has recorded every package of the lockfile that this platform needs, as after a manual `npm ci`. */
function matchesLockfile() {
  const record = join(root, 'node_modules/.package-lock.json');
  if (!existsSync(record)) return false;
  const installed = JSON.parse(readFileSync(record, 'utf8')).packages;
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const isHere = ({ os, cpu, libc }) =>
    libc === undefined && os?.includes(process.platform) && cpu?.includes(process.arch);
  return Object.entries(packages).every(([path, wanted]) => {
    if (path === '') return true;
    if (installed[path] === undefined) return wanted.optional && !isHere(wanted);
    return installed[path].version === wanted.version && existsSync(join(root, path));
  });
}

async function install() {
  const mark = fingerprint(['package.json', 'package-lock.json']);
  if (existsSync(join(root, 'node_modules')) && !changed('installed', mark)) return;
  // `npm ci` deletes the packages first, and without a network it cannot get them again.
  if (matchesLockfile()) return remember('installed', mark);
  say('Installing packages, which takes about half a minute the first time ...');
  forget('installed');
  // An npm around this one passes its options on: the last three are of use to that one alone.
  const words = ['--include=dev', '--no-audit', '--no-fund', '--loglevel=error'];
  await run('Installing the packages', 'npm', [
    'ci',
    ...words,
    '--no-global',
    '--no-dry-run',
    '--no-package-lock-only',
  ]);
  remember('installed', mark);
}

function sources(folder) {
  const found = [];
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) found.push(...sources(path));
    else if (!entry.name.endsWith('.test.ts')) found.push(path);
  }
  return found.sort();
}

/** Of all that the build depends on. */
function buildMark() {
  const configs = readdirSync(root).filter((name) => /^tsconfig.*\.json$/.test(name));
  const scripts = ['scripts/bundle.mjs', 'scripts/client-package.mjs', 'scripts/strip-examples.mjs'];
  const examples = sources('examples/overlay').filter((path) => path.endsWith('.mts'));
  return fingerprint([...configs.sort(), 'package-lock.json', ...scripts, ...examples, ...sources('src')]);
}

function isBuilt() {
  return existsSync(join(root, 'dist/cli/main.js')) && !changed('built', buildMark());
}

async function build() {
  const mark = buildMark();
  say('Building ...');
  forget('built');
  removeStale();
  // Without --force, tsc would skip a changed file whose time is older than the last build.
  await run('Building', process.execPath, [join(root, 'node_modules/typescript/bin/tsc'), '-b', '--force']);
  for (const page of ['web', 'web/console', 'web/simulator', 'web/player']) copyPage(page);
  await run('Bundling', process.execPath, [join(root, 'scripts/bundle.mjs')]);
  await run('Building the examples', process.execPath, [join(root, 'scripts/strip-examples.mjs')]);
  // The command was this file once, and npx remembers its links.
  chmodSync(join(root, 'dist/cli/main.js'), 0o755);
  remember('built', mark);
}

/** What was built from a file that is gone must go too: it would live on in the package. */
function removeStale() {
  const dist = join(root, 'dist');
  if (!existsSync(dist)) return;
  const compiled = /\.(js|js\.map|d\.ts)$/;
  const pending = [''];
  for (let folder = pending.pop(); folder !== undefined; folder = pending.pop()) {
    for (const entry of readdirSync(join(dist, folder), { withFileTypes: true })) {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
      if (entry.isDirectory()) pending.push(path);
      else if (compiled.test(path) && !existsSync(join(root, 'src', path.replace(compiled, '.ts'))))
        rmSync(join(dist, path));
    }
  }
}

/** A page's files that need no compiler. */
function copyPage(room) {
  const from = join(root, 'src', room);
  const to = join(root, 'dist', room);
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) {
    if (/\.(html|css|svg)$/.test(name) && statSync(join(from, name)).isFile()) {
      writeFileSync(join(to, name), readFileSync(join(from, name)));
    }
  }
}

if (isForNpm) {
  if (!isBuilt()) {
    // Where npm has just installed the packages, they are there.
    if (!existsSync(join(root, 'node_modules/typescript'))) await install();
    await build();
  }
} else {
  await install();
  if (forceBuild || !isBuilt()) await build();
}
