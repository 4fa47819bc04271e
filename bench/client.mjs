/** Measures `connect`: `npm run bench -- client [NAME]`, in a folder on a real disk. See `experiments.mjs`. */
import { fileURLToPath } from 'node:url';
import { runExperiments } from './experiments.mjs';

const head = (command) => `# The client\n\n\`${command}\`. Three peers and the clients share one machine.`;
await runExperiments('client', head, fileURLToPath(import.meta.url));
