/** Fills the mounts of a container before its start. It runs in a jail, so links lead to nothing of the host. */
import { type Filling, fill } from './filling.ts';

try {
  for (const filling of JSON.parse(process.argv[2]!) as readonly Filling[]) fill(filling);
} catch (error) {
  process.stderr.write(`Error: its volumes cannot be prepared: ${(error as Error).message}\n`);
  process.exitCode = 1;
}
