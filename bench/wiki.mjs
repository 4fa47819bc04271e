/**
 * Replays the history of a real wiki against examples/wiki, on three peers and on PostgreSQL:
 * `npm run bench -- wiki --trace revisions.jsonl.br [--revisions N] [--only selfman | postgres]`.
 * Only a run of the whole trace on both systems is stored in `results/wiki.md`.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { printed } from './shared/report.mjs';
import { buildWiki, installDriver } from './wiki/packages.mjs';
import { postgresPrograms } from './wiki/postgres.mjs';
import { resultOf } from './wiki/result.mjs';
import { systems, withSystem } from './wiki/systems.mjs';
import { readTrace } from './wiki/trace.mjs';

const text = { type: 'string' };
const { values: options } = parseArgs({ options: { trace: text, revisions: text, only: text } });
const names = options.only === undefined ? Object.keys(systems) : [options.only];
if (!existsSync(options.trace ?? '') || !/^[1-9]\d*$/.test(options.revisions ?? '1') || !(names[0] in systems)) {
  console.error(
    'Usage: npm run bench -- wiki --trace PATH [--revisions N] [--only selfman | postgres]\n' +
      'PATH has a line of JSON for each revision, with at, user, page, comment and text, packed with Brotli.',
  );
  process.exit(2);
}
if (names.includes('postgres')) {
  postgresPrograms();
  installDriver();
}
buildWiki();
// It imports the wiki, which is built by now.
const { Replay } = await import('./wiki/replay.mjs');

const startedMs = performance.now();
const trace = (await readTrace(options.trace)).slice(0, Number(options.revisions ?? Number.POSITIVE_INFINITY));
const runs = [];
for (const name of names) runs.push(await withSystem(name, (system) => new Replay(system, trace).run()));

const flags = Object.entries({ ...options, trace: basename(options.trace) }).map(([key, value]) => `--${key} ${value}`);
const seconds = Math.round((performance.now() - startedMs) / 1_000);
const report = printed({ title: 'A wiki' }, resultOf(trace, runs), `npm run bench -- wiki ${flags.join(' ')}`, seconds);
console.log(report);
if (flags.length === 1) writeFileSync(new URL('./results/wiki.md', import.meta.url), report);
process.exitCode = runs.every(({ wrongPages }) => wrongPages === 0) ? 0 : 1;
