/** Measures peer-to-peer video: `npm run bench -- tv [NAME] [--seed N]`. See `experiments.mjs`. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { runExperiments } from './experiments.mjs';
import { installRival } from './tv/rivalPackages.mjs';

const self = fileURLToPath(import.meta.url);

// WebRTC runs only in a network namespace without a way out.
if (process.env.SELFMAN_OFFLINE === undefined) {
  installRival();
  const offline = fileURLToPath(new URL('../scripts/offline.mjs', import.meta.url));
  const words = [offline, process.execPath, self, ...process.argv.slice(2)];
  process.exit(spawnSync(process.execPath, words, { stdio: 'inherit' }).status ?? 1);
}

const head = (command) => `# Peer-to-peer video\n\n\`${command}\`. Simulated results are exact for a seed.`;
await runExperiments('tv', head, self);
