import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { rolldown } from 'rolldown';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { hangMs } from '../fixtures/hangLimit.ts';
import { installPackage } from '../fixtures/packedPackage.ts';
import { scriptIn } from '../manual/guideBlock.ts';

const root = resolve(import.meta.dirname, '../..');
let folder: string;
/** The paths that the package holds. */
let files: readonly { readonly path: string }[];

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'selfman-package-'));
  files = installPackage(folder);
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

function runNode(words: readonly string[]): string {
  return execFileSync(process.execPath, words, { cwd: folder, encoding: 'utf8', timeout: hangMs });
}

test('the program that is a peer runs in an empty folder, and again over what it left', () => {
  const example = scriptIn('docs/program/client.md', 'embedded');
  writeFileSync(join(folder, 'example.mjs'), example);
  for (const word of ['Peer.start', 'put', 'range', 'stop']) expect(example).toContain(word);
  for (const said of [runNode(['example.mjs']), runNode(['example.mjs'])]) {
    expect(said).not.toBe('');
    expect(said).not.toContain('ok: false');
  }
});

test('the package brings its program, and its types', () => {
  expect(runNode(['node_modules/selfman/dist/cli/main.js', '--help'])).toContain('selfman');
  const types = readFileSync(join(folder, 'node_modules/selfman/dist/peer/process/index.d.ts'), 'utf8');
  expect(types).toContain('Peer');
});

test('the types of every entry point compile in the strictest settings, without @types/node', () => {
  cpSync(join(root, 'test/package/everyEntryPoint.ts'), join(folder, 'everyEntryPoint.ts'));
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const settings = '--strict --exactOptionalPropertyTypes --noEmit --module nodenext --target es2023';
  const words = [compiler, ...settings.split(' '), 'everyEntryPoint.ts'];
  expect(spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' }).stdout).toBe('');
});

test('the counter of the README holds alone, and is caught where there are three', () => {
  writeFileSync(join(folder, 'library.mjs'), scriptIn('docs/program/simulator.md', 'library'));
  const [alone, three] = runNode(['library.mjs']).split('\n');
  expect([alone, three]).toEqual(['1 holds', '3 linearizable: what clients saw can be in no order:']);
});

test('the package runs in a bundled program, which says that it lacks the page', async () => {
  const app = `import { Peer } from 'selfman';
    const peer = await Peer.start({ name: 'b', data: './bundled', http: '127.0.0.1:0' });
    console.log((await peer.store.put('key', 1)).ok);
    const page = await fetch('http://' + peer.http + '/');
    console.log(page.status, await page.text());
    await peer.stop();`;
  writeFileSync(join(folder, 'app.mjs'), app);
  const bundle = await rolldown({ input: join(folder, 'app.mjs'), platform: 'node', external: ['lmdb'] });
  await bundle.write({ dir: join(folder, 'bundled-app'), format: 'esm', entryFileNames: '[name].mjs' });
  await bundle.close();
  expect(runNode(['bundled-app/app.mjs'])).toBe(
    'true\n404 This program was bundled without the page. Open the page of another peer, or /status.\n\n',
  );
});

test('the component model can be had by itself', () => {
  writeFileSync(
    join(folder, 'components.mjs'),
    `import { component, System } from 'selfman/component';
     const hello = component('hello', { setup: ({ path, onStart }) => onStart(() => console.log(path + ' runs')) });
     new System({ scheduler: { nowMs: () => performance.now(), wake: setImmediate, after: (ms, run) => setTimeout(run, ms) } }).create(hello).start();`,
  );
  expect(runNode(['components.mjs'])).toContain('hello runs');
});

test('a component can be tested without a framework', () => {
  writeFileSync(
    join(folder, 'story.mjs'),
    `import { component, event, port } from 'selfman/component';
     import { check } from 'selfman/component/testing';
     const Echo = port('echo', { requests: { say: event() }, indications: { heard: event() } });
     const Cave = component('cave', { provides: { echo: Echo }, setup: ({ provides: { echo } }) => echo.on.say(echo.emit.heard) });
     const tell = (wanted) => ({ provides: { echo } }) => { echo.trigger.say('hello'); echo.expect.heard(wanted); };
     check(Cave, {}, tell('hello'));
     try { check(Cave, {}, tell('goodbye')); } catch (error) { console.log(error.message); }`,
  );
  expect(runNode(['story.mjs'])).toContain('cave: nobody expected echo.heard "hello"');
});

test('handlers may return promises, behind a door of their own', () => {
  writeFileSync(
    join(folder, 'promise.mjs'),
    `import { component, System } from 'selfman/component';
     import { exclusive } from 'selfman/component/async';
     const later = component('later', { setup: (context) => {
       const run = context.ref(exclusive(context, async (word) => word + '!', (said) => console.log(said)));
       context.onStart(() => run.tell('hello'));
     } });
     new System({ scheduler: { nowMs: () => performance.now(), wake: setImmediate, after: (ms, run) => setTimeout(run, ms) } }).create(later).start();`,
  );
  expect(runNode(['promise.mjs'])).toBe('hello!\n');
});

test('a component can be placed in a worker', () => {
  writeFileSync(
    join(folder, 'placed.mjs'),
    `import { threadId } from 'node:worker_threads';
     import { component, System } from 'selfman/component';
     import { place } from 'selfman/component/placement';
     export const Remote = component('remote', { setup: ({ onStart }) => onStart(() => {
       console.log('in a worker: ' + (threadId !== 0));
       process.exit(0);
     }) });
     const scheduler = { nowMs: () => performance.now(), wake: setImmediate, after: (ms, run) => setTimeout(run, ms) };
     const placement = { in: 'worker', module: new URL(import.meta.url), export: 'Remote' };
     if (threadId === 0) new System({ scheduler }).create(place(Remote, placement)).start();`,
  );
  expect(runNode(['placed.mjs'])).toBe('in a worker: true\n');
});

test('a program of its own is simulated from the package alone', () => {
  writeFileSync(
    join(folder, 'trial.mjs'),
    `import { component } from 'selfman/component';
     import { asks, constant, course, linearizable, simulate, startAfter, stochastic } from 'selfman/simulator';
     import { service } from 'selfman/world';
     import { startProgram } from 'selfman/world/real';
     const echo = component('echo', {
       provides: { service: service('echo') },
       setup: ({ provides }) => provides.service.on.ask(({ call, reply }) => reply.tell(call)),
     });
     const load = stochastic('load', { every: constant(5), times: 20, does: asks((_random, count) => count) });
     const checks = [linearizable({ initial: 0, apply: (state, call) => ({ next: state, answer: call }) })];
     const trial = { name: 'echo', peers: 2, program: echo, course: course([load], startAfter(load, 10)), checks };
     const { violations, coverage } = simulate(trial, 1);
     console.log(violations.length, coverage.answered, typeof startProgram);`,
  );
  expect(runNode(['trial.mjs'])).toBe('0 20 function\n');
});

test('seeds of a trial run from the command line, and what is no trial is refused in a sentence', () => {
  const command = 'node_modules/selfman/dist/cli/main.js';
  const register = 'node_modules/selfman/examples/register/trial.mjs';
  expect(runNode([command, 'trial', register, '--seed', '5', '--seeds', '2'])).toContain('\n2 seeds, ');
  expect(runNode([command, 'trial', register, '--seed', '5', '--until-event', '200', '--only', 'start'])).toMatch(
    /a +start +incarnation [\s\S]*stopped at/,
  );
  const refused = spawnSync(process.execPath, [command, 'trial', 'trial.mjs'], { cwd: folder, encoding: 'utf8' });
  expect(refused.stderr).toContain('trial.mjs exports no trial: write export const trial = {');
  expect(refused.status).toBe(2);
});

test('its examples run where it is installed, and where they are copied to', () => {
  expect(runNode(['node_modules/selfman/examples/ping-pong/main.mjs'])).toBe('pong 1\npong 2\npong 3\n');
  cpSync(join(folder, 'node_modules/selfman/examples/upgrade'), join(folder, 'upgrade'), { recursive: true });
  expect(runNode(['upgrade/main.mjs'])).toContain('0 lost, 0 doubled, 0 out of order');
});

test('it holds what runs, and nothing of what it is made from', () => {
  const wanted = /^(bin\/|dist\/|docs\/|bench\/results\/|examples\/|LICENSE|README\.md|CHANGELOG\.md|package\.json)/;
  const strange = files.filter(({ path }) => !wanted.test(path));
  expect(strange).toEqual([]);
  expect(files.filter(({ path }) => path.includes('.test.'))).toEqual([]);
});
