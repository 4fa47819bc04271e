// Runs one benchmark by its name: npm run bench -- store
import { existsSync } from 'node:fs';

const names = [
  'autopilot',
  'client',
  'component',
  'console',
  'contention',
  'delays',
  'simulator',
  'overlay',
  'hosting',
  'store',
  'failover',
  'growth',
  'jobs',
  'overload',
  'namespaces',
  'partition',
  'powerloss',
  'restart',
  'seats',
  'tv',
  'wiki',
  'world',
];
const [name, ...rest] = process.argv.slice(2);

if (!names.includes(name)) {
  console.error(`Which benchmark? Choose ${names.join(', ')}: npm run bench -- store`);
  process.exit(2);
}
process.argv.splice(2, process.argv.length, ...rest);

const isTypeScript = existsSync(new URL(`${name}.ts`, import.meta.url));
await import(`./${name}.${isTypeScript ? 'ts' : 'mjs'}`);
