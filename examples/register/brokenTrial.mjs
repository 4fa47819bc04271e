// The register with a planted bug: a reader does not write back. Seed 23 finds it.
import { registerTrial } from './trial.mjs';

export const trial = registerTrial({ writesBack: false });
