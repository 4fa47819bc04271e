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

function subcommandsIn(text) {
  return text.slice(text.indexOf('\nOptions:')).match(/(?<=^ {2})(?!help )[a-z][a-z-]*/gm) ?? [];
}

/** Returns the sections of a command and its subcommands. */
function sectionsOf(words) {
  const text = help(...words);
  const heading = words.length === 0 ? '## Overview' : `#${'#'.repeat(words.length)} ${words.join(' ')}`;
  const below = subcommandsIn(text).flatMap((name) => sectionsOf([...words, name]));

  return [`${heading}\n\n\`\`\`text\n${text}\n\`\`\`\n`, ...below];
}

const sections = sectionsOf([]);
const intro =
  'The help of every command. Most options of `start` can also come from the environment: `--member-dead-ms` from `SELFMAN_MEMBER_DEAD_MS`.';
const text = `# Commands\n\n<!-- Made from the command line by \`${self}\`. -->\n\n${intro}\n\n${sections.join('\n')}`;

if (!process.argv.includes('--check')) writeFileSync(page, text);
else if (readFileSync(page, 'utf8') !== text) {
  console.error(`docs/reference/commands.md is not up to date: run ${self}`);
  process.exitCode = 1;
}
