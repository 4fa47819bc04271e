// Writes docs/reference/app-file.md from the table of settings. `--check` writes nothing and fails if the page is not up to date.
import { readFileSync, writeFileSync } from 'node:fs';
import {
  appFields,
  composeFields,
  jobFields,
  resourceFields,
  serviceFields,
} from '../dist/apps/hosting/document/fields.js';

const page = new URL('../docs/reference/app-file.md', import.meta.url);
const self = 'node scripts/app-file-reference.mjs';

const code = (text) => `\`${text}\``;
const lineOf = (cells) => `| ${cells.join(' | ')} |`;

function tableOf(rows) {
  const heads = ['setting', ...(rows[0][1].kinds ? ['kinds'] : []), 'example', 'default', 'meaning'];
  const lines = rows.map(([name, row]) =>
    lineOf([code(name), ...(row.kinds ? [row.kinds.join(', ')] : []), code(row.example), row.default, row.help]),
  );

  return [lineOf(heads), `|${'---|'.repeat(heads.length)}`, ...lines].join('\n');
}

const serviceRows = Object.entries(serviceFields).sort(([a], [b]) => (a < b ? -1 : 1));
const shared = serviceRows.filter(([, row]) => row.isInCompose).map(([name]) => code(name));

const text = `# The application file

<!-- Made from the table of settings by \`${self}\`. -->

This page lists all settings of \`selfman.yaml\`, and of \`x-selfman\` in a Compose file. [Run applications](../operate/apps.md) is the guide. \`selfman deploy --check\` checks a file without deploying it.

Anchors and merge keys (\`<<: *common\`) work as in Compose files. Names that begin with \`x-\` are skipped. A list of one value needs no brackets.

## The application

${tableOf(Object.entries(appFields))}

## Services

One setting chooses the kind of a service:

| kind | setting |
|---|---|
| process | \`command\` without an image |
| container | \`image\` or \`dockerfile\` |
| static | \`static\` |
| redis | \`store: redis\` |
| postgres | \`store: postgres\` |

A setting has an effect on the kinds in its row. On another kind, \`deploy\` prints a warning or refuses the file.

${tableOf(serviceRows)}

## Jobs

${tableOf(Object.entries(jobFields))}

## x-selfman

A service of a [Compose file](../operate/compose.md) takes these settings under \`x-selfman\`, with the meanings above: ${shared.join(', ')}.

There, \`port\` and \`tcp\` default to the \`ports\` of the service, and \`tcp: []\` publishes none. With \`port\`, \`domains\` or \`check\`, the default of \`path\` is \`/\`. Only \`x-selfman\` has this setting:

${tableOf(Object.entries(composeFields))}

At the top of the file, \`x-selfman\` takes ${Object.keys(resourceFields).map(code).join(', ')}.
`;

if (!process.argv.includes('--check')) writeFileSync(page, text);
else if (readFileSync(page, 'utf8') !== text) {
  console.error(`docs/reference/app-file.md is not up to date: run ${self}`);
  process.exitCode = 1;
}
