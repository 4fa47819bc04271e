/** Compares the overlay with published results: `npm run bench -- overlay [NAME] [--seed N]`. See `experiments.mjs`. */
import { fileURLToPath } from 'node:url';
import { runExperiments } from './experiments.mjs';

const head = (command) => `# The overlay against the papers\n\n\`${command}\`: simulated, exact for a seed.`;
await runExperiments('overlay', head, fileURLToPath(import.meta.url));
