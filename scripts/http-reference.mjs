// Writes docs/reference/http.md from the table of operations. `--check` writes nothing and fails if the page is not up to date.
import { readFileSync, writeFileSync } from 'node:fs';
import { usageOf } from '../dist/peer/process/http/parameters.js';
import { operationGroups } from '../dist/peer/process/operations/table.js';

const page = new URL('../docs/reference/http.md', import.meta.url);
const self = 'node scripts/http-reference.mjs';

const intro = `Each peer serves HTTP at the address of \`--http\`. A response is a sentence unless another type is given. Parameters in brackets are optional. A route that lists \`at=PEER\` passes the request to that peer over the peer port. Keys are written [as the command line shows them](../operate/cells.md#split-and-merge).

In a system [with passwords](../operate/secure.md) a request needs a user with the role in the table, and with access to the keys that are named there. In a system without passwords, a request that is marked *deploy key* needs the header \`x-deploy-key\` with the content of \`deploy.key\` in the folder of a peer. A [token](../operate/team.md#tokens-for-ci) goes into the header \`Authorization: Token NAME:SECRET\`; its line is \`st1-…:NAME:SECRET@…\`. It sees only its applications.

| status | meaning |
|---|---|
| 400 | invalid request |
| 401 | no login, or a wrong password |
| 403 | not allowed, or a [request of another web site](peers.md#addresses) |
| 404, 405 | unknown path; a path that needs POST |
| 413 | the body is too large |
| 421 | the header \`x-selfman-system\` names another system than the same header of the peer's responses |
| 503 | not possible now |
`;

function rowOf(operation) {
  const { role, keys, needsDeployKey, forTokens, summary } = operation;
  const needs = [
    role === 'open' ? 'no login' : role,
    keys && (keys === 'all' ? 'all keys' : `the ${keys}`),
    needsDeployKey && 'deploy key',
    forTokens && 'or a token',
  ];
  return `| \`${usageOf(operation, { withOptional: true })}\` | ${needs.filter(Boolean).join(', ')} | ${summary} |\n`;
}

const sections = Object.entries(operationGroups).map(([title, operations]) => {
  const rows = operations.filter(({ summary }) => summary !== '').map(rowOf);
  return `## ${title}\n\n| request | needs | response |\n|---|---|---|\n${rows.join('')}`;
});
const text = [`# HTTP\n\n<!-- Made from the table of operations by \`${self}\`. -->\n`, intro, ...sections].join('\n');

if (!process.argv.includes('--check')) writeFileSync(page, text);
else if (readFileSync(page, 'utf8') !== text) {
  console.error(`docs/reference/http.md is not up to date: run ${self}`);
  process.exitCode = 1;
}
