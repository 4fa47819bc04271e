import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Hosts, pause } from '../namespaces/hosts.mjs';
import { hindrance } from '../namespaces/network.mjs';
import { goal, program, Requests } from './deployedApps.mjs';

const cutMs = 60_000;
const files = (notes) => ({
  'server.js': "require('http').createServer((request, response) => response.end('ok')).listen(process.env.PORT);",
  'selfman.yaml': `name: shop
services: { web: { command: node server.js, instances: 3, isolation: none } }
jobs: { tick: { command: "date +%H:%M >> ${notes}", schedule: "* * * * *" } }
`,
});

export const experiment = {
  title: 'A cut of two against one peer, with a job due',
  async run() {
    const reason = hindrance();
    if (reason !== undefined) throw new Error(reason);
    const folder = mkdtempSync(join(tmpdir(), 'selfman-bench-cut-'));
    const notes = join(folder, 'runs');
    for (const [name, text] of Object.entries(files(notes))) writeFileSync(join(folder, name), text);
    const hosts = new Hosts(3, (i, network) => ['--ingress', `${network.controlAddress(i)}:8080`]);
    for (const i of [1, 2, 3]) await hosts.start(i);
    await hosts.until('all agree', 60_000, () => hosts.agree([1, 2, 3]));
    const ask = (i, path) =>
      fetch(`http://${hosts.network.controlAddress(i)}:8401${path}`).then((response) => response.json());
    await promisify(execFile)(process.execPath, [program, 'deploy', folder, '--data', hosts.folder]);
    const { reservedCell } = await ask(1, '/status');
    const alone = hosts.names.indexOf(reservedCell.leader) + 1;
    const others = [1, 2, 3].filter((i) => i !== alone);
    const sides = [alone, others[0]].map((i) => new Requests(`${hosts.network.controlAddress(i)}:8080`, 50));
    hosts.network.cutGroups([[alone], others]);
    await pause(cutMs + 5_000);
    hosts.network.heal();
    await pause(10_000);
    const told = await Promise.all(sides.map((side) => side.end()));
    const runs = readFileSync(notes, 'utf8').trim().split('\n');
    const twice = runs.length - new Set(runs).size;
    await hosts.end();
    rmSync(folder, { recursive: true });
    const gets = told.map(({ failures }) => failures.filter(({ method }) => method === 'GET').length);
    const responses = told.map((one) => one.responses.get('ok') ?? 0);
    return {
      method: `The manager is the peer that is cut off, for ${cutMs / 1_000} s. A job is due each minute. 50 requests per second arrive on each side.`,
      columns: ['runs of the job', 'of them twice', 'answers of the one peer, of the two', 'failed GET there'],
      rows: [[runs.length, twice, responses.join(', '), gets.join(', ')]],
      goals: [
        goal('runs of the job that began twice', twice, '0', twice === 0 && runs.length > 0),
        goal(
          'failed GET on both sides',
          gets.join(', '),
          '0, 0',
          gets.every((one) => one === 0),
        ),
      ],
    };
  },
};
