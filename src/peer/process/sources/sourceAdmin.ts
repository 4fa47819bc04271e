import { randomBytes } from 'node:crypto';
import {
  type Attempt,
  appsMax,
  type Consent,
  holdOf,
  isRemoved,
  type PullTarget,
  type Source,
  targetsOf,
  withTargets,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { isDeploying, type SourceAccess, type SourceRequest } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { closedCommentState } from './forgeReports.ts';
import type { Forges } from './forges.ts';
import { revisionBytes, webhookSecretBytes } from './limits.ts';
import { type AccessParts, findApi, type ReachedBranch, reachBranch } from './repositoryAccess.ts';
import { changeSource, logRecordOf, readSource, replaceSource, wake } from './sourceRecords.ts';
import { optionsIn } from './sourceRequest.ts';

export interface SourceAdminInit extends AccessParts {
  readonly root: Root;
  readonly forges: Forges;
  webhookUrlsOf(app: string): Promise<readonly string[]>;
}

interface Following extends ReachedBranch {
  readonly request: SourceRequest;
  readonly api: string | undefined;
  readonly by: string;
}

const { draftKeys, previews, sourceProblems, sources } = systemRecords;

/** The operations of operators on followed branches. */
export class SourceAdmin {
  readonly #init: SourceAdminInit;

  constructor(init: SourceAdminInit) {
    this.#init = init;
  }

  /** Makes an application follow a branch, or replaces its settings. It stores nothing unless the repository answers. */
  async follow(
    name: string,
    request: SourceRequest,
    by: string,
    left: AbortSignal,
  ): Promise<Result<SourceAccess, string>> {
    const { root, records, forges } = this.#init;
    if (!(await reachesLevel(root, levelFor.sources)))
      return failure('following a branch needs the current version on all peers. Upgrade them first');

    const reached = await reachBranch(this.#init, name, request, left);
    if (!reached.ok) {
      const { text, deployKey } = reached.error;
      return failure(deployKey === undefined ? text : `${text}. ${keyAdviceFor(deployKey)}`);
    }

    const api = await findApi(forges, reached.value, request);
    if (!api.ok) return api;
    if (left.aborted) return failure('the client has left');

    const done = await records.transact((tx) =>
      this.#store(tx, name, { ...reached.value, request, api: api.value, by }),
    );
    const stored = done.ok ? done.value : done;
    return stored.ok ? success(await this.#accessOf(stored.value)) : stored;
  }

  async #store(tx: RecordTransaction, name: string, following: Following): Promise<Result<Source, string>> {
    const stored = await tx.get(sources.at(name));
    if (stored === undefined && (await tx.list(sources)).size >= appsMax)
      return failure(`a system follows at most ${appsMax} branches`);
    if ((await tx.get(previews.at(name))) !== undefined)
      return failure(`${name} is a preview, which expires. Choose another name`);

    const state = stored && (await readSource(tx, stored));
    const source = this.#sourceOf(name, following, state?.source);

    await replaceSource(tx, name, stored, source);
    tx.delete(draftKeys.at(name));
    tx.delete(sourceProblems.at(name));
    return success(source);
  }

  /** A change of only the token or of the previews deploys nothing, so it does not end a rollback. */
  #sourceOf(app: string, following: Following, former: Source | undefined): Source {
    const { seal } = this.#init;
    const { login, branch, head, request, api, by, known } = following;
    const { folder, previewsMax, previewValues } = request;
    const options = optionsIn(request);

    const settings = JSON.stringify([login.url, branch, folder, options]);
    const isSame = settings === JSON.stringify([former?.url, former?.main.branch, former?.folder, former?.options]);
    const kept = isSame && !former!.isEnding ? former : undefined;
    const isRequested = kept === undefined || kept.main.isRequested;

    // No report is owed for what was deployed before the host was known.
    const attempts = (former?.main.attempts ?? []).map((one) =>
      api === known?.api && known ? one : { ...one, reported: one.state },
    );
    const hasSecret = former !== undefined && !former.isEnding && seal.canOpen(former.webhookSecret);

    return {
      ...login,
      revision: randomBytes(revisionBytes).toString('hex'),
      by,
      folder,
      options,
      api,
      previewsMax,
      previewValues: previewValues === undefined ? known?.previewValues : seal.seal(previewValues),
      webhookSecret: hasSecret ? former.webhookSecret : seal.seal(randomBytes(webhookSecretBytes).toString('hex')),
      count: former?.count ?? 0,
      main: { app, branch, head, isRequested, attempts },
      pulls: (former?.pulls ?? []).map((pull) => (known === undefined ? abandoned(pull) : pull)),
      hasReleased: kept?.hasReleased,
      hasExisted: kept?.hasExisted,
    };
  }

  /** The application stays as it is. Its previews are removed. */
  async unfollow(name: string): Promise<Result<object, string>> {
    let isKnown = false;

    const done = await changeSource(this.#init.records, name, ({ source }) => {
      isKnown = true;
      const pulls = source.pulls.map((pull) => ({ ...pull, isClosed: true }) as const);
      const owesStatus = source.api !== undefined && !source.isPaused && source.main.attempts.some(isDeploying);

      return pulls.length === 0 && !owesStatus ? undefined : { ...source, pulls, isEnding: true };
    });

    if (!done.ok) return done;
    return isKnown ? success({}) : failure(unknownSource(name));
  }

  /** Deploys the head of the branch, or of a pull request, although that was tried before. */
  async redeploy(name: string, pull: number | undefined, consent: Consent): Promise<Result<object, string>> {
    let problem: string | undefined;

    const done = await changeSource(this.#init.records, name, async ({ source, states }, tx) => {
      const target =
        pull === undefined ? source.main : source.pulls.find((one) => one.number === pull && !one.isClosed);

      if (source.isEnding) problem = unknownSource(name);
      else if (target === undefined) problem = `${name} knows no open pull request ${pull} of its own repository`;
      else if (source.isPaused) problem = holdOf(source, states);
      else if (isRemoved(source, states)) problem = `${name} is removed. Run: selfman apps restore ${name}`;
      else if (states.get(target.app)!.app?.isStopped)
        problem = `${target.app} is stopped. Run: selfman apps start ${target.app}`;
      else problem = undefined;
      if (problem !== undefined) return source;

      await wake(tx, name);
      return withTargets(source, (one) => (one === target ? { ...one, isRequested: true, consent } : one));
    });

    if (!done.ok) return done;
    if (done.value === undefined) return failure(unknownSource(name));

    return problem === undefined ? success({}) : failure(problem);
  }

  async readAccess(name: string): Promise<Result<SourceAccess, string>> {
    const source = await this.#read(name);
    if (!source.ok) return source;

    return this.#init.seal.canOpen(source.value.webhookSecret)
      ? success(await this.#accessOf(source.value))
      : failure('its secret was sealed by another system. Run selfman git follow again');
  }

  /** Returns the output of a deployment, and the application that it was for. */
  async readLog(
    name: string,
    number: number,
  ): Promise<Result<{ readonly app: string; readonly text: string }, string>> {
    const source = await this.#read(name);
    if (!source.ok) return source;

    const target = targetsOf(source.value).find(({ attempts }) => attempts.some((one) => one.number === number));
    if (target === undefined)
      return failure(`${name} has no deployment ${number}. selfman git status ${name} lists them`);

    const found = await this.#init.records.get(logRecordOf(name, number));
    return found.ok ? success({ app: target.app, text: found.value ?? '' }) : found;
  }

  async #read(name: string): Promise<Result<Source, string>> {
    const found = await this.#init.records.get(sources.at(name));
    if (!found.ok) return found;

    return found.value === undefined ? failure(unknownSource(name)) : success(found.value);
  }

  async #accessOf({ main, webhookSecret, deployKey }: Source): Promise<SourceAccess> {
    const { seal, webhookUrlsOf } = this.#init;

    return {
      webhookUrls: await webhookUrlsOf(main.app),
      webhookSecret: seal.open(webhookSecret),
      deployKey: deployKey?.publicKey,
    };
  }
}

/** Its number may mean another pull request at the new URL, so its preview goes without a report. */
function abandoned(pull: PullTarget): PullTarget {
  const attempts = pull.attempts.map((one): Attempt => {
    const state = isDeploying(one) ? 'cancelled' : one.state;
    return { ...one, state, reported: state, release: undefined };
  });

  return { ...pull, attempts, isClosed: true, comment: { id: undefined, state: closedCommentState } };
}

function unknownSource(name: string): string {
  return `${name} follows no branch. selfman git status lists those that do`;
}

/** The key has a line of its own, so that it is easy to copy. */
function keyAdviceFor(deployKey: string): string {
  return `The repository needs this read-only deploy key:\n${deployKey}\nAdd it there, and run the command again`;
}
