// Writes docs/reference/commands.md from the help of the command line. `--check` writes nothing and fails if the page is not up to date.
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const page = join(root, 'docs/reference/commands.md');
const self = 'node scripts/command-reference.mjs';

function help(...words) {
  const command = [join(root, 'dist/cli/main.js'), ...words, '--help'];
  return execFileSync(process.execPath, command, { encoding: 'utf8' }).trimEnd();
}

const overview = help();
const names = [...overview.matchAll(/^ {2}([a-z]+)\b/gm)].map(([, name]) => name).filter((name) => name !== 'help');
const sections = names.map((name) => `## ${name}\n\n\`\`\`text\n${help(name)}\n\`\`\`\n`);
const intro =
  'The help of every command. Most options of `start` can also come from the environment: `--member-dead-ms` from `SELFMAN_MEMBER_DEAD_MS`.';
const text = `# Commands\n\n<!-- Made from the command line by \`${self}\`. -->\n\n${intro}\n\n${sections.join('\n')}`;

if (!process.argv.includes('--check')) writeFileSync(page, text);
else if (readFileSync(page, 'utf8') !== text) {
  console.error(`docs/reference/commands.md is not up to date: run ${self}`);
  process.exitCode = 1;
}
