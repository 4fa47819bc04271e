import { appendFileSync, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { variantsOf } from '../../apps/hosting/document/index.ts';
import type { PlanJob, PlannerJob } from '../../apps/hosting/index.ts';
import type { Commit } from '../../management/httpApi/index.ts';
import { Exit } from '../core/exit.ts';
import { textIn } from '../project/appFolder.ts';
import { commitIn } from '../project/deployedFiles.ts';
import { Checkout } from './checkout.ts';
import { Git, GitError } from './git.ts';
import { readHeads } from './heads.ts';
import { removeOuterLinks } from './outerLinks.ts';
import { type PlannerOutput, planProject } from './projectPlan.ts';

type CommitProject = Extract<PlanJob['project'], { readonly kind: 'commit' }>;

/** One job of the planner, in a folder of its own. */
export class Planner {
  readonly #loginFolder: string;
  readonly #root: string;
  #commit: Commit | undefined;

  constructor(folder: string) {
    this.#loginFolder = join(folder, 'login');
    this.#root = join(folder, 'project');
  }

  async run(job: PlannerJob): Promise<PlannerOutput> {
    try {
      if (job.kind === 'heads')
        return { result: await readHeads(new Git(job.remote, this.#loginFolder), job.remote.url, job.branches) };

      const { project } = job;
      return await (project.kind === 'files' ? this.#planFiles(job, project.files) : this.#planCommit(job, project));
    } catch (error) {
      if (!(error instanceof GitError || error instanceof RangeError || error instanceof Exit)) throw error;

      const text = error.message.replaceAll(`${this.#root}/`, '').replaceAll(this.#root, 'the project');
      return { result: { kind: error instanceof GitError ? 'unreachable' : 'invalid', text, commit: this.#commit } };
    }
  }

  #planFiles(job: PlanJob, files: Readonly<Record<string, string>>): Promise<PlannerOutput> {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.#root, name)), { recursive: true });
      writeFileSync(join(this.#root, name), text);
    }

    return planProject(this.#root, job, { notes: [] });
  }

  async #planCommit(
    job: PlanJob,
    { remote, hash, folder, unchangedTree, values }: CommitProject,
  ): Promise<PlannerOutput> {
    const git = new Git(remote, this.#loginFolder);
    const checkout = new Checkout(git, this.#root);
    await checkout.fetch(remote.url, hash);

    const { hasChanges: _none, ...commit } = commitIn(this.#root)!;
    this.#commit = commit;

    const tree = folder === undefined ? undefined : await checkout.treeOf(folder);
    if (tree !== undefined && tree === unchangedTree) return { result: { kind: 'unchanged', commit, tree } };

    await checkout.write();

    // SOURCE-5: no file of the repository is read before this.
    git.removeLogin();
    const links = removeOuterLinks(this.#root);
    const notes = links.map((path) => `${path} is left out: it is a link that leads out of the repository`);

    const project = join(this.#root, folder ?? '');
    if (!statSync(project, { throwIfNoEntry: false })?.isDirectory())
      throw new Exit(2, `The commit has no folder ${folder}.`);

    if (values !== undefined) this.#addValues(project, job.options.environment!, values);
    return planProject(project, job, { commit, tree, notes });
  }

  /** Writes the file that the environment reads first. Git ignores it, so no build gets it. */
  #addValues(project: string, environment: string, values: string): void {
    const paths = variantsOf(environment).map((variant) => join(project, `.env.${variant}`));
    const own = paths.find((path) => existsSync(path));
    const text = own === undefined ? values : `${textIn(own)}\n${values}`;

    // It may be a link to a file that is deployed.
    rmSync(paths[0]!, { force: true });
    writeFileSync(paths[0]!, text);

    mkdirSync(join(this.#root, '.git/info'), { recursive: true });
    appendFileSync(join(this.#root, '.git/info/exclude'), `.env.${environment}\n`);
  }
}
