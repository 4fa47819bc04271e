/**
 * Compares runs with the loops on and paused: `npm run bench -- autopilot [NAME] [--seed N] [--seeds N] [--trace
 * PATH]`. See `experiments.mjs`.
 */
import { fileURLToPath } from 'node:url';
import { runExperiments } from './experiments.mjs';

const head = (command) =>
  `# The loops at work\n\n\`${command}\`. Unless a result speaks of real processes it is simulated, and exact for a seed: a turn of a peer takes no virtual time; load is what its commands cost, as measured on real peers, times a factor that makes few commands a load.`;
await runExperiments('autopilot', head, fileURLToPath(import.meta.url));
