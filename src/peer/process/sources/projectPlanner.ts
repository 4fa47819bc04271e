import { commitSchema, planSchema, valuesSchema } from '../../../apps/hosting/document/index.ts';
import type { GitRemote, PlanJob, Source } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type Commit, commitTextOf, type PlanOptions } from '../../../management/httpApi/index.ts';
import { appSetupMsMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import {
  type Deployment,
  type DeployOptions,
  type DeployRights,
  type HostedApps,
  parseSecrets,
  refusalOfPlan,
} from '../hosting/index.ts';
import type { SystemPolicy } from '../records/index.ts';
import { problemLengthMax } from './limits.ts';
import type { PlannerOutcome, RunPlanner } from './plannerProcess.ts';

export interface PlanRequest extends Pick<PlanJob, 'app' | 'project' | 'options'> {
  readonly rights: DeployRights;
}

/** `text`: the plan as `deploy --check` prints it, or the problems. */
export type Planned = { readonly commit?: Commit | undefined; readonly tree?: string | undefined } & (
  | {
      readonly kind: 'plan';
      readonly text: string;
      readonly notes: readonly string[];
      readonly deployment: Deployment & DeployOptions;
    }
  | { readonly kind: 'unchanged' }
  | { readonly kind: 'invalid' | 'unreachable'; readonly text: string }
);

export interface Heads {
  readonly heads: ReadonlyMap<string, string>;
  readonly defaultBranch: string | undefined;
  readonly knownHosts: string | undefined;
}

export type RepositoryLogin = Pick<Source, 'url' | 'token' | 'deployKey'>;

export interface ProjectPlannerInit {
  readonly apps: Pick<HostedApps, 'setupOf' | 'admin' | 'domains'>;
  readonly policy: Pick<SystemPolicy, 'read'>;
  readonly seal: SecretSeal;
  readonly run: RunPlanner;
}

/** SOURCE-7: a followed branch has the rights of a token for its application, even if an administrator follows it. */
export const branchRights: DeployRights = { isAdmin: false, isToken: true };

/** Turns a commit or pasted files into the request that `selfman deploy` would send. */
export class ProjectPlanner {
  readonly #init: ProjectPlannerInit;

  constructor(init: ProjectPlannerInit) {
    this.#init = init;
  }

  /** Fails if another system has sealed the login. */
  remoteOf({ url, token, deployKey }: RepositoryLogin): Result<GitRemote, string> {
    const { seal } = this.#init;
    const sealed = deployKey?.privateKey ?? token;
    if (sealed === undefined) return success({ url });
    if (!seal.canOpen(sealed)) return failure('its login was sealed by another system. Run selfman git follow again');

    return success(
      deployKey === undefined
        ? { url, token: seal.open(sealed) }
        : { url, privateKey: seal.open(sealed), knownHosts: deployKey.knownHosts },
    );
  }

  /** The result also has the default branch. */
  async readHeads(
    login: RepositoryLogin,
    branches: readonly string[],
    left: AbortSignal,
  ): Promise<Result<Heads, string>> {
    const remote = this.remoteOf(login);
    if (!remote.ok) return remote;

    const { result } = await this.#init.run({ kind: 'heads', remote: remote.value, branches }, left);
    if (result.kind !== 'heads') return failure(problemLineOf('text' in result ? result.text : ''));

    const { heads, defaultBranch, knownHosts } = result;
    return success({ heads: new Map(heads), defaultBranch, knownHosts });
  }

  async plan({ rights, ...request }: PlanRequest, left: AbortSignal): Promise<Planned> {
    const setups = await this.#readSetups(request.app, request.options);
    if (setups === undefined) return { kind: 'unreachable', text: `Nothing was deployed: ${unreachable}.` };

    const planned = checked(await this.#init.run({ kind: 'plan', ...request, ...setups }, left), rights);
    if (planned.kind !== 'plan') return planned;

    const refusal = await refusalOfPlan(this.#init.apps, request.app, planned.deployment.plan, rights);
    if (refusal === undefined) return planned;

    return { kind: refusal.includes(unreachable) ? 'unreachable' : 'invalid', text: refusal, commit: planned.commit };
  }

  /** ENV-1: an environment learns only the format of its application. */
  async #readSetups(
    app: string,
    { environment }: PlanOptions,
  ): Promise<Pick<PlanJob, 'setup' | 'mainFormat'> | undefined> {
    const { apps, policy } = this.#init;
    const found = await policy.read(appSetupMsMax);
    if (!found.ok) return undefined;

    const setup = await apps.setupOf(app, found.value?.values.baseDomain);
    if (!setup.ok || environment === undefined) return setup.ok ? { setup: setup.value } : undefined;

    const main = await apps.setupOf(app.slice(0, -`-${environment}`.length), undefined);
    return main.ok ? { setup: setup.value, mainFormat: main.value.format } : undefined;
  }
}

/** The planner has read a stranger's files, so its result is checked like the request of a client. */
function checked({ result, packed }: PlannerOutcome, { isAdmin, isToken }: DeployRights): Planned {
  if (result.kind === 'heads') return { kind: 'invalid', text: 'The planner has made no plan.' };

  const commit = commitSchema.safeParse(result.commit).data;
  if (result.kind !== 'plan') return { ...result, commit };

  const plan = planSchema.safeParse(result.plan);
  const values = valuesSchema.safeParse(result.values);
  if (!plan.success || !values.success)
    return { kind: 'invalid', text: `Invalid plan: ${(plan.error ?? values.error)!.issues[0]!.message}.`, commit };

  const secrets = result.secrets && parseSecrets(JSON.stringify(result.secrets));
  if (secrets?.ok === false) return { kind: 'invalid', text: `Invalid secrets: ${secrets.error}.`, commit };

  const { build, text, notes, tree } = result;
  const deployment = {
    plan: plan.data,
    packed,
    values: values.data,
    build,
    secrets: secrets && { values: secrets.value, isAdmin },
    mayLeaveData: false,
    keepsPriority: isToken,
  };
  return { kind: 'plan', commit, tree, text, notes, deployment };
}

/** Returns the gist of an output as one line without a period. It leaves out warnings, and quoted lines of files. */
export function problemLineOf(text: string): string {
  const isAside = /^\s*\d+ \| |\bwarning: |^\s*$|^(hint: |Please make sure you have|and the repository exists)/i;
  const lines = text.split(/\r?\n/).filter((line) => !isAside.test(line));
  const gist = lines
    .join(' ')
    .replaceAll('fatal: ', '')
    .replace(/( \d+ problems?\.)? Nothing was deployed\.$/, '');

  return commitTextOf(gist, problemLengthMax).replace(/\.$/, '');
}
