import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { RedisClient } from '../shared/redisClient.mjs';
import { DeployedApps, goal, pause, server } from './deployedApps.mjs';

const seconds = 15;
const clients = 8;
const value = Buffer.alloc(128, 'v');
/** Prints lines of 100 bytes, 5 MB a second. */
const printing = `setInterval(() => process.stdout.write('${'x'.repeat(99)}\\n'.repeat(2500)), 50);`;

/** The 99th percentile of the write latency. */
async function slowPutMs(address) {
  const [times, endMs] = [[], performance.now() + seconds * 1_000];
  const write = async (name) => {
    const client = new RedisClient(address);
    await client.ready;
    for (let i = 0; performance.now() < endMs; i++) {
      const beganMs = performance.now();
      await client.put(`${name}:${i % 100}`, value);
      times.push(performance.now() - beganMs);
      await pause(5);
    }
    client.close();
  };
  await Promise.all(Array.from({ length: clients }, (_, name) => write(name)));
  return times.sort((a, b) => a - b)[Math.floor(0.99 * times.length)];
}

function megabytesIn(folder) {
  const all = readdirSync(folder, { withFileTypes: true });
  const bytes = (entry) =>
    entry.isDirectory() ? megabytesIn(join(folder, entry.name)) : statSync(join(folder, entry.name)).size / 1_048_576;
  return all.reduce((sum, entry) => sum + bytes(entry), 0);
}

export const experiment = {
  title: 'An application that prints 5 MB a second',
  async run() {
    const apps = new DeployedApps();
    await apps.start();
    const [peer] = apps.system.peers;
    await apps.deploy(server("response.end('quiet')"));
    const quietMs = await slowPutMs(peer.redis);
    await apps.deploy(`${server("response.end('loud')")}${printing}`);
    const loudMs = await slowPutMs(peer.redis);
    const instances = await apps.ready();
    const sizes = instances.map(({ id, peer: name }) => {
      const { data } = apps.system.peers.find((one) => one.name === name);
      return megabytesIn(join(data, 'apps/run', `shop.${id}`));
    });
    await apps.stop();
    const [size, slower] = [Math.max(...sizes), loudMs / quietMs];
    return {
      method: `${clients} clients write for ${seconds} s, before and while two instances print. All share two cores and a disk.`,
      columns: ['p99 of writes before, ms', 'p99 while they print, ms', 'times', 'MB of the larger log'],
      rows: [[quietMs, loudMs, slower, size]],
      goals: [
        goal('MB of a log', size, '≤ 60', size <= 60),
        goal('times as long for p99 of writes', slower, '≤ 2', slower <= 2),
      ],
    };
  },
};
