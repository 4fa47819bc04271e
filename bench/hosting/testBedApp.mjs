import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Responds with the address of its machine. */
const server = `const { address } = require('os').networkInterfaces().eth0[0];
require('http').createServer((request, response) => response.end(address)).listen(process.env.PORT, process.env.HOST);`;

/** Runs an experiment on a test bed, and removes the test bed whatever happens. */
export async function withTestBed(layout, experiment) {
  const { TestBed } = await import('../../test/fixtures/testBed/testBed.ts');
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
