import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import * as vega from 'vega';
import { compile } from 'vega-lite';

/**
 * The result of an experiment or a measurement has: `method` in sentences, a table (`columns`, `rows`), `goals` of `{
 * what, figure, goal, isMet }` with the published or reproduced figure beside ours, and `plots`, Vega-Lite
 * specifications by name.
 */
const table = (columns, rows) =>
  [columns, columns.map(() => '---'), ...rows].map((row) => `| ${row.map(cell).join(' | ')} |`).join('\n');
const cell = (value) => (typeof value === 'number' ? Number(value.toPrecision(4)).toLocaleString('en') : String(value));
const goalRows = (goals) => goals.map(({ what, figure, goal, isMet }) => [what, figure, goal, isMet ? 'yes' : 'NO']);

/** Names the code that was measured, and the machine. */
function provenance() {
  const git = (...words) => execFileSync('git', words, { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
  const changes = git('status', '--porcelain', '--', ':/src') === '' ? '' : ' with local changes';

  return `Commit ${git('rev-parse', '--short=8', 'HEAD')}${changes}, ${availableParallelism()} cores, Node ${process.versions.node}.`;
}

/** The whole result as text. */
export function printed(experiment, { method, columns, rows, goals }, command, seconds) {
  const parts = [`# ${experiment.title}`, method, table(columns, rows)];
  if (goals.length > 0) parts.push(table(['what', 'ours', 'goal', 'met'], goalRows(goals)));
  parts.push(`\`${command}\`, ${seconds} s. ${provenance()}`);
  return `${parts.join('\n\n')}\n`;
}

/** Writes the table and draws the plots, into a folder. */
export async function writeResult(results, name, experiment, result, command, seconds) {
  mkdirSync(results, { recursive: true });
  const plots = Object.entries(result.plots ?? {});
  const pictures = plots.map(([plot]) => `![${plot}](${name}-${plot}.svg)`);
  const text = [printed(experiment, result, command, seconds), ...pictures.map((picture) => `${picture}\n`)].join('\n');
  writeFileSync(new URL(`${name}.md`, results), text);
  for (const [plot, spec] of plots) writeFileSync(new URL(`${name}-${plot}.svg`, results), await drawn(spec));
}

function drawn(spec) {
  const base = { width: 480, height: 280, background: 'white', config: { font: 'sans-serif' } };
  return new vega.View(vega.parse(compile({ ...base, ...spec }).spec), { renderer: 'none' }).toSVG();
}

/** Writes one row per goal for all stored results, whenever each was measured. `head` is the text above the table. */
export function writeOverview(results, head, names) {
  const rows = names
    .filter((name) => existsSync(new URL(`${name}.md`, results)))
    .flatMap((name) => goalsIn(new URL(`${name}.md`, results)).map((goal) => [`[${name}](${name}.md)`, ...goal]));
  const body = table(['measured in', 'what', 'ours', 'goal', 'met'], rows);
  writeFileSync(new URL('README.md', results), `${head}\n\n${body}\n`);
}

/** The goals in the table of a result. */
function goalsIn(file) {
  const lines = readFileSync(file, 'utf8').split('\n');
  const head = lines.indexOf('| what | ours | goal | met |');
  const rows = head < 0 ? [] : lines.slice(head + 2);
  return rows.slice(0, rows.indexOf('')).map((row) => row.slice(2, -2).split(' | '));
}
