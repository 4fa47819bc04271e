/** Tries the settings of a request at the repository, before anything is stored. */
import { appsMax, type DeployKey, type Source } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { SourceRequest } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, unreachable } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { newDeployKey } from './deployKey.ts';
import type { Forges } from './forges.ts';
import { draftKeyKeptMs } from './limits.ts';
import type { ProjectPlanner, RepositoryLogin } from './projectPlanner.ts';
import { apisOf, parseRepositoryUrl, type RepositoryUrl } from './repositoryUrl.ts';

export interface AccessParts {
  readonly records: RecordStore;
  readonly planner: ProjectPlanner;
  readonly seal: SecretSeal;
}

export interface ReachedBranch {
  readonly login: RepositoryLogin;
  readonly branch: string;
  readonly head: string;
  /** The settings that the application has for the same repository. */
  readonly known: Source | undefined;
}

export interface AccessProblem {
  readonly text: string;
  /** The repository has refused this key, or has not answered. */
  readonly deployKey?: string | undefined;
}

const { draftKeys, sources } = systemRecords;

export async function reachBranch(
  parts: AccessParts,
  app: string,
  request: SourceRequest,
  left: AbortSignal,
): Promise<Result<ReachedBranch, AccessProblem>> {
  const { records, planner, seal } = parts;
  const { url, branch: given } = request;
  const stored = await records.get(sources.at(app));
  if (!stored.ok) return failure({ text: unreachable });

  // SOURCE-8: a stored token goes only to the addresses that it was given for.
  const known = stored.value?.url === url && !stored.value.isEnding ? stored.value : undefined;
  const keptToken =
    request.token === undefined && (request.api ?? known?.api) === known?.api ? known?.token : undefined;
  const token = typeof request.token === 'string' ? seal.seal(request.token) : keptToken;

  const key = repositoryOf(url).isSsh ? await deployKeyOf(parts, app, url, known) : success(undefined);
  if (!key.ok) return failure({ text: key.error });

  const found = await planner.readHeads({ url, token, deployKey: key.value }, given === undefined ? [] : [given], left);
  if (!found.ok) return failure(refusalOf(found.error, token, key.value));

  const { heads, defaultBranch, knownHosts } = found.value;
  const branch = given ?? defaultBranch;
  const head = branch === undefined ? undefined : heads.get(branch);
  if (head === undefined) {
    const advice =
      defaultBranch === undefined ? 'Push a commit, and name its branch' : `Its default is ${defaultBranch}`;
    return failure({
      text: `the repository has no ${given === undefined ? 'default branch' : `branch ${given}`}. ${advice}`,
    });
  }

  const deployKey = key.value && { ...key.value, knownHosts };
  return success({ login: { url, token, deployKey }, branch: branch!, head, known });
}

function refusalOf(problem: string, token: string | undefined, key: DeployKey | undefined): AccessProblem {
  if (token === undefined && problem.includes('could not read Username'))
    return { text: 'the repository is private, or does not exist. Give a token, or use its URL for SSH' };

  return { text: `the repository cannot be read: ${problem}`, deployKey: key?.publicKey };
}

/** Returns the address of the API that knows the repository; undefined if its host has none. */
export async function findApi(
  forges: Forges,
  { login, known }: ReachedBranch,
  { api: given = known?.api, previewsMax }: SourceRequest,
): Promise<Result<string | undefined, string>> {
  if (login.token === undefined)
    return previewsMax ? failure('previews need a token of GitHub, Gitea or Forgejo') : success(undefined);

  const problems: string[] = [];

  for (const api of given === undefined ? apisOf(repositoryOf(login.url)) : [given]) {
    const found = await forges.of({ ...login, api })?.probe();
    if (found?.ok) return success(api);

    problems.push(`${api} (${found?.error.text ?? 'its token cannot be opened'})`);
  }

  // With SSH, the token has no other use.
  const isNeeded = given !== undefined || Boolean(previewsMax) || login.deployKey !== undefined;
  return isNeeded
    ? failure(`no API of GitHub, Gitea or Forgejo accepts the token for this repository: ${problems.join(', ')}`)
    : success(undefined);
}

/** The URL was checked with its request. */
function repositoryOf(url: string): RepositoryUrl {
  const parsed = parseRepositoryUrl(url);
  if (!parsed.ok) throw new Error(parsed.error);

  return parsed.value;
}

/** The key stays the same between a refusal and the next try. A followed host keeps its known key. */
async function deployKeyOf(
  { records, seal }: AccessParts,
  app: string,
  url: string,
  known: Source | undefined,
): Promise<Result<DeployKey, string>> {
  const isUsable = (key: DeployKey | undefined): key is DeployKey => key?.url === url && seal.canOpen(key.privateKey);
  if (isUsable(known?.deployKey)) return success(known.deployKey);

  const done = await records.transact(async (tx) => {
    const all = await tx.list(draftKeys);
    const draft = all.get(app);
    if (draft === undefined && all.size >= appsMax)
      return failure(`${appsMax} deploy keys are unused. They expire in a day`);

    const key = isUsable(draft) ? draft : newDeployKey(app, url, seal);
    tx.put(draftKeys.at(app), key, { expiresAfterMs: draftKeyKeptMs });
    return success(key);
  });

  return done.ok ? done.value : failure(unreachable);
}
