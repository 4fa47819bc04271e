/** Asks a repository for the heads of its branches, and its host for the open pull requests. */
import type { BranchState, OpenPull, Source } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Forge } from './forge.ts';
import type { Forges } from './forges.ts';
import type { ProjectPlanner } from './projectPlanner.ts';

export interface SourceCheck extends BranchState {
  /** A part of it has failed. */
  readonly problem: string | undefined;
}

export interface CheckParts {
  readonly planner: ProjectPlanner;
  readonly forges: Forges;
  readonly stopping: AbortSignal;
}

/** A failure of the API does not hold the branch up. */
export async function checkSource(
  source: Source,
  { planner, forges, stopping }: CheckParts,
): Promise<Result<SourceCheck, string>> {
  const forge = source.previewsMax ? forges.of(source) : undefined;
  const listed = forge && (await readPulls(source, forge));
  const pulls = listed?.ok ? listed.value : undefined;

  const { branch } = source.main;
  const found = await planner.readHeads(source, [branch, ...(pulls ?? []).map((pull) => pull.branch)], stopping);
  if (!found.ok) return failure(`the repository cannot be read: ${found.error}`);

  const { heads } = found.value;
  const ofPulls = listed?.ok === false ? `the pull requests cannot be read: ${listed.error}` : undefined;

  return success({ heads, pulls, problem: heads.has(branch) ? ofPulls : `the repository has no branch ${branch}` });
}

/** A preview goes with its data, so its pull request must be known to be closed. */
async function readPulls({ pulls }: Source, forge: Forge): Promise<Result<readonly OpenPull[], string>> {
  const listed = await forge.listPulls();
  if (!listed.ok) return failure(listed.error.text);

  const open = [...listed.value];
  const previewed = pulls.filter(({ attempts, isClosed }) => attempts.length > 0 && !isClosed);

  for (const { number, title, branch } of previewed.filter((pull) => open.every((one) => one.number !== pull.number))) {
    const found = await forge.readPull(number);
    if (!found.ok) return failure(found.error.text);

    if (found.value.isOpen) open.push({ number, title, branch });
  }

  return success(open);
}
