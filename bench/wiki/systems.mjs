import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { startPeers } from '../shared/clusters.mjs';
import { wikiFolder } from './packages.mjs';
import { startPostgres } from './postgres.mjs';
import { cpuSecondsOf, spawnBound, stopProcess, until } from './processes.mjs';

const ports = { peers: 8_010, postgres: 8_040, instances: [8_050, 8_051] };

/** Each starts a database, and returns its processes and the program and variables of the wiki's instances. */
export const systems = {
  async selfman(folder) {
    const peers = await startPeers(folder, ports.peers);
    // Like deployed instances, each one connects to another peer.
    const envOf = (i) => ({ REDIS_URL: `redis://${peers.addresses[i]}` });
    const program = join(wikiFolder, 'dist/main.js');
    return { name: 'Selfman', processes: peers.processes, program, envOf, stop: () => peers.stop() };
  },
  async postgres(folder) {
    const { url, version, processes, stop } = await startPostgres(folder, ports.postgres);
    const program = fileURLToPath(new URL('./postgresInstance.mjs', import.meta.url));
    return { name: `PostgreSQL ${version}`, processes, program, envOf: () => ({ DATABASE_URL: url }), stop };
  },
};

/** Starts a database and two instances of the wiki, and stops them after `use`. */
export async function withSystem(key, use) {
  // The user of PostgreSQL can reach this folder, and unlike /tmp it is never in memory.
  const folder = mkdtempSync('/var/tmp/selfman-bench-wiki-');
  const { name, processes, program, envOf, stop } = await systems[key](folder);
  const instances = ports.instances.map((PORT, i) =>
    spawnBound([process.execPath, program], { env: { ...envOf(i), HOST: '127.0.0.1', PORT } }),
  );
  const origins = ports.instances.map((port) => `http://127.0.0.1:${port}`);
  const sum = (all) => all.reduce((seconds, { pid }) => seconds + cpuSecondsOf(pid), 0);
  const cpuSeconds = () => {
    const { user, system } = process.cpuUsage();
    return { database: sum(processes), wiki: sum(instances), clients: (user + system) / 1e6 };
  };
  try {
    for (const origin of origins) await until('the wiki starts', async () => (await fetch(`${origin}/recent`)).ok);
    return await use({ name, origins, cpuSeconds });
  } finally {
    await Promise.all(instances.map((instance) => stopProcess(instance)));
    await stop();
    rmSync(folder, { recursive: true });
  }
}
