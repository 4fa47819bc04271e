import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';

const root = join(import.meta.dirname, '../..');

/** Responds with the address of its machine. */
const server = `const { address } = require('os').networkInterfaces().eth0[0];
require('http').createServer((request, response) => response.end(address)).listen(process.env.PORT, process.env.HOST);`;

/** Node 20 runs no TypeScript. The bundle is as deep in the checkout as its source, so it finds the same root. */
async function importTestBed() {
  const file = join(root, '.cache/testBed/testBed.mjs');
  await build({ input: join(root, 'test/testBed/testBed.ts'), platform: 'node', output: { file } });

  return import(file);
}

/** Runs an experiment on a test bed, and removes the test bed whatever happens. */
export async function withTestBed(layout, experiment) {
  const { TestBed } = await importTestBed();
  const bed = new TestBed(layout);

  try {
    return await experiment(bed);
  } finally {
    await bed.remove();
  }
}

/** Deploys the application `where`, and returns the machines that have no instance of it. */
export async function deployWhere({ first, machines }, count) {
  const folder = join(first.home, 'where');
  mkdirSync(folder);
  writeFileSync(join(folder, 'server.cjs'), server);
  writeFileSync(join(folder, 'selfman.yaml'), `services:\n  web: { command: node server.cjs, instances: ${count} }\n`);

  await first.selfman('deploy ./where');

  const [{ instances }] = JSON.parse(await first.selfman('apps --json'));

  return machines.filter(({ name }) => !instances.some(({ peer }) => peer === name));
}
