/** The program with which a peer reads repositories and plans their projects. It runs in a jail, in the folder of its job. */
import { readFileSync, rmSync } from 'node:fs';
import { type PlannerJob, plannerJobFile } from '../../apps/hosting/index.ts';
import { Planner } from './planner.ts';

const job = JSON.parse(readFileSync(plannerJobFile, 'utf8')) as PlannerJob;
rmSync(plannerJobFile);

// Without a jail, the folder of the peer may lie in another repository.
process.env['GIT_CEILING_DIRECTORIES'] = process.cwd();

const { result, packed } = await new Planner(process.cwd()).run(job);
process.stdout.write(`${JSON.stringify(result)}\n`);

// After a limit the helpers of git may still be writing. The runner ends them when this process has ended.
process.stdout.write(packed ?? '', () => process.exit(0));
