/** Applications on the peers: `npm run bench -- hosting [NAME] [--seed N] [--trace PATH]`. See `experiments.mjs`. */
import { fileURLToPath } from 'node:url';
import { runExperiments } from './experiments.mjs';

const head = (command) =>
  `# Applications on the peers\n\n\`${command}\`. Results about real processes are from three peers on one machine with two cores. Those about releases and instances have 200 requests per second, a quarter of them POST. The others are simulated request by request: the manager's own code decides.`;
await runExperiments('hosting', head, fileURLToPath(import.meta.url));
