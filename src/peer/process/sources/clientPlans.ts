import { composeFileNames } from '../../../apps/hosting/document/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { FilesRequest, PlanReport, SourceRequest } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { type DeployRights, type HostedApps, removalNotesOf } from '../hosting/index.ts';
import { type AppStore, type Client, printLine } from '../runtime/index.ts';
import { clientPlansMax, sourceRequestBytesMax } from './limits.ts';
import { branchRights, type Planned } from './projectPlanner.ts';
import { type AccessParts, reachBranch } from './repositoryAccess.ts';
import { optionsIn } from './sourceRequest.ts';

export interface ClientPlansInit extends AccessParts {
  readonly apps: Pick<HostedApps, 'deploy' | 'admin'>;
  readonly store: Pick<AppStore, 'apps' | 'readFiles'>;
}

export interface Requester extends DeployRights {
  readonly by: string;
}

const busy = 'This peer is reading other projects. Try again in a minute.';

/** Plans for clients that have no files of their own, such as the console. */
export class ClientPlans {
  readonly #init: ClientPlansInit;
  #running = 0;

  constructor(init: ClientPlansInit) {
    this.#init = init;
  }

  /** Says what a deployment would run. It changes no application. */
  async check(
    app: string,
    request: SourceRequest | FilesRequest,
    rights: DeployRights,
    left: AbortSignal,
  ): Promise<PlanReport> {
    const { deployKey, ...planned } = await this.#limited(() =>
      'files' in request ? this.#planFiles(app, request, rights, left) : this.#planBranch(app, request, left),
    );
    const { commit } = planned;
    if (planned.kind !== 'plan')
      return { isValid: false, text: 'text' in planned ? planned.text : '', commit, deployKey };

    const { plan, secrets } = planned.deployment;
    const checked = await this.#init.apps.admin.check(app, plan, Object.keys(secrets?.values ?? {}));
    if (!checked.ok) return { isValid: false, text: `It cannot be deployed: ${checked.error}.`, commit, deployKey };

    const all = await this.#init.store.apps();
    if (all === undefined) return { isValid: false, text: `There is no plan: ${unreachable}.`, commit, deployKey };

    const notes = removalNotesOf(all.find(({ name }) => name === app));
    return { isValid: true, text: [...notes, planned.text].join('\n\n'), commit, deployKey };
  }

  /** Deploys pasted files. Returns the number of the release. */
  async deploy(
    app: string,
    request: FilesRequest,
    requester: Requester,
    client: Client,
  ): Promise<Result<number, string>> {
    const planned = await this.#limited(() => this.#planFiles(app, request, requester, client.left));
    if (planned.kind !== 'plan') {
      await printLine(client, 'text' in planned ? planned.text : '');
      return failure(planned.kind === 'invalid' ? 'the files are invalid' : 'the files cannot be read now');
    }

    for (const line of planned.notes) await printLine(client, line);
    return this.#init.apps.deploy(app, { ...planned.deployment, by: requester.by }, client);
  }

  /** Returns the Compose file of the newest release, if that is all that the release has and no commit is its origin. */
  async readFiles(name: string): Promise<Result<Pick<FilesRequest, 'files'>, string>> {
    const { store } = this.#init;
    const all = await store.apps();
    if (all === undefined) return failure(unreachable);

    const release = all.find((app) => app.name === name)?.releases.at(-1);
    if (release === undefined || release.commit !== undefined || release.bytes > sourceRequestBytesMax)
      return success({ files: {} });

    const packed = await store.readFiles(release.files);
    if (packed === undefined) return failure(unreachable);

    return success({ files: await onlyComposeFileIn(packed).catch(() => ({})) });
  }

  #planFiles(app: string, request: FilesRequest, rights: DeployRights, left: AbortSignal): Promise<Planned> {
    const project = { kind: 'files', files: request.files } as const;

    return this.#init.planner.plan({ app, project, options: optionsIn(request), rights }, left);
  }

  async #planBranch(app: string, request: SourceRequest, left: AbortSignal): Promise<KeyedPlan> {
    const { planner } = this.#init;
    const reached = await reachBranch(this.#init, app, request, left);
    if (!reached.ok) return { ...reached.error, kind: 'unreachable', text: `There is no plan: ${reached.error.text}.` };

    const { login, head } = reached.value;
    const remote = planner.remoteOf(login);
    if (!remote.ok) return { kind: 'invalid', text: remote.error };

    const project = { kind: 'commit', remote: remote.value, hash: head, folder: request.folder } as const;
    return planner.plan({ app, project, options: optionsIn(request), rights: branchRights }, left);
  }

  async #limited(plan: () => Promise<KeyedPlan>): Promise<KeyedPlan> {
    if (this.#running >= clientPlansMax) return { kind: 'unreachable', text: busy };

    this.#running++;
    return plan().finally(() => this.#running--);
  }
}

type KeyedPlan = Planned & Pick<PlanReport, 'deployKey'>;

async function onlyComposeFileIn(packed: Uint8Array): Promise<FilesRequest['files']> {
  // Loaded on demand: most peers never need it.
  const { entries } = await import('tar');
  let files: FilesRequest['files'] | undefined;

  for await (const entry of entries(packed, { strict: true })) {
    const isComposeFile = composeFileNames.some((name) => name === entry.path);
    if (files !== undefined || !isComposeFile || entry.size === 0 || entry.size > sourceRequestBytesMax) return {};

    files = { [entry.path]: await entry.text() };
  }

  return files ?? {};
}
