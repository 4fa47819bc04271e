// Rewrites the tables at the end of bench/results/README.md from the stored results: node scripts/result-index.mjs
// `--check` writes nothing and fails if the page is not up to date.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const folder = new URL('../bench/results/', import.meta.url);
const index = new URL('README.md', folder);
const heading = '## Missed goals';

const files = readdirSync(folder, { recursive: true }).filter((file) => /(?<!README)\.md$/.test(file));
const missed = ['| result | what | ours | goal |', '|---|---|---|---|'];
const results = ['| result | subject | commit |', '|---|---|---|'];
for (const file of files.sort()) {
  const text = readFileSync(new URL(file, folder), 'utf8');
  const link = `[${file.slice(0, -'.md'.length)}](${file})`;
  for (const [, row] of text.matchAll(/^(\|.*\|) NO \|$/gm)) missed.push(`| ${link} ${row}`);

  const title = text.match(/^# (.*)/)[1];
  const measured = text.match(/Commit (\w{8}( with local changes)?)/)?.[1];
  const recorded = text.match(/Recorded in commits? (\w{8}(, \w{8})*)/)?.[1];
  const commit = measured ?? (recorded === undefined ? 'not named' : `recorded in ${recorded}`);
  results.push(`| ${link} | ${title} | ${commit} |`);
}

const stored = readFileSync(index, 'utf8');
const [head] = stored.split(heading);
const current = `${head}${heading}\n\n${missed.join('\n')}\n\n## All results\n\n${results.join('\n')}\n`;

if (!process.argv.includes('--check')) writeFileSync(index, current);
else if (stored !== current) {
  console.error('bench/results/README.md is not up to date: run node scripts/result-index.mjs');
  process.exitCode = 1;
}
