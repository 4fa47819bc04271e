// Ends the process on a Node that is older than `engines` allows, before newer syntax can fail with a stack trace.
import { readFileSync } from 'node:fs';

const { engines } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
const needed = Number(engines.node.replace('>=', ''));
const { node } = process.versions;

if (Number.parseInt(node, 10) < needed) {
  console.error(`Selfman needs Node ${needed} or later, and this is ${node}: install a newer one and try again.`);
  process.exit(1);
}
