/** Deployments that the peers plan themselves: of a git branch, or of files that were pasted. */
import type { Commit } from './apps.ts';

/** The options of `selfman deploy` that choose and read the files of a project. Paths start at its folder. */
export interface PlanOptions {
  /** As `--domain`: `[SERVICE=]NAME[:PORT][/PATH]`. */
  readonly domains?: readonly string[] | undefined;
  /** Missing: the files of the project decide. */
  readonly format?: 'compose' | 'dockerfile' | undefined;
  readonly composeFiles?: readonly string[] | undefined;
  readonly profiles?: readonly string[] | undefined;
  readonly hasPathsAsVolumes?: boolean | undefined;
  readonly dropsPrivileges?: boolean | undefined;
  readonly dropsVariables?: boolean | undefined;
  /** As `--env`. The name of the application ends with it, after a dash. */
  readonly environment?: string | undefined;
}

/** The branch that an application is to follow. */
export interface SourceRequest extends PlanOptions {
  /** `https://…`, `http://…`, `ssh://…` or `USER@HOST:PATH`, without a password. */
  readonly url: string;
  /** Missing: the default branch. */
  readonly branch?: string | undefined;
  /** Missing: the top of the repository. */
  readonly folder?: string | undefined;
  /** An access token of GitHub, Gitea or Forgejo. Missing: the stored one, if the repository is the same. null: none. */
  readonly token?: string | null | undefined;
  /** The address of the host's API. Missing: derived from `url`. */
  readonly api?: string | undefined;
  /** The most previews of pull requests. Missing: none. They need `token`. */
  readonly previewsMax?: number | undefined;
  /** The `NAME=value` lines that each preview gets. Missing: the stored ones. */
  readonly previewValues?: string | undefined;
}

/** A project of text files by their names, such as `compose.yaml` and `.env`. */
export interface FilesRequest extends PlanOptions {
  readonly files: Readonly<Record<string, string>>;
}

/** The result of planning a deployment, as `deploy --check` prints it. */
export interface PlanReport {
  readonly isValid: boolean;
  /** The plan, or the problems with their lines. */
  readonly text: string;
  readonly commit?: Commit | undefined;
  /** For a URL of SSH: the public key that the repository must accept. */
  readonly deployKey?: string | undefined;
}

/** The settings that the host of a repository needs. */
export interface SourceAccess {
  /** One is enough. Without a webhook, a push takes effect at the next poll. */
  readonly webhookUrls: readonly string[];
  readonly webhookSecret: string;
  readonly deployKey?: string | undefined;
}

/** One attempt to deploy a commit. */
export interface CommitDeployment {
  /** Counts from 1 for each followed branch, including the deployments of its previews. */
  readonly number: number;
  readonly commit: Commit;
  /**
   * `building`: it has no release yet. `unchanged`: the commit changes nothing in the folder. `cancelled`: by an
   * operator, or by a later deployment.
   */
  readonly state: 'building' | 'rolling-out' | 'live' | 'unchanged' | 'failed' | 'cancelled';
  readonly beganMs: number;
  readonly release?: number | undefined;
  /** One line on why it has failed, was cancelled, or is repeated. Its log has the rest. */
  readonly problem?: string | undefined;
}

/** An open pull request of the repository itself. */
export interface PullRequestReport {
  readonly number: number;
  readonly title: string;
  /** The name of its preview, such as `shop-pr-12`. */
  readonly app: string;
  readonly isRequested?: true | undefined;
  /** It counts towards the limit of previews. */
  readonly hasPlace: boolean;
  /** Missing while it has no preview: that waits for a place, or has expired. */
  readonly deployment?: CommitDeployment | undefined;
}

/** A followed branch, as `/sources` shows it. Without `api`, commits get no statuses. */
export interface SourceReport extends Omit<SourceRequest, 'token' | 'previewValues'> {
  readonly app: string;
  readonly branch: string;
  readonly hasToken: boolean;
  /** The requester of its settings. */
  readonly by: string;
  /** The commit of the branch at the last check that succeeded. */
  readonly head?: string | undefined;
  /** An operator wants the head deployed, and that has not begun. */
  readonly isRequested?: true | undefined;
  /** It is no longer followed, and goes with its last preview or status. */
  readonly isEnding?: true | undefined;
  /** Why the repository or its API cannot be used. */
  readonly problem?: string | undefined;
  /** Why the head is not deployed now, such as `shop is stopped`. */
  readonly hold?: string | undefined;
  /** The last ones of the branch, the newest last. */
  readonly deployments: readonly CommitDeployment[];
  readonly pullRequests: readonly PullRequestReport[];
}

export function isDeploying({ state }: Pick<CommitDeployment, 'state'>): boolean {
  return state === 'building' || state === 'rolling-out';
}

/** Returns the last deployment that was not skipped. */
export function lastRealOf<T extends Pick<CommitDeployment, 'state'>>(deployments: readonly T[]): T | undefined {
  return deployments.findLast(({ state }) => state !== 'unchanged');
}

export function shortHashOf(hash: string): string {
  return hash.slice(0, 10);
}

/** Returns a sentence such as `Deployed as v7`, without its period. */
export function textOfDeployment({ state, release, problem }: CommitDeployment): string {
  switch (state) {
    case 'building':
      return 'Building';
    case 'rolling-out':
      return `v${release} is being rolled out`;
    case 'live':
      return `Deployed as v${release}`;
    case 'unchanged':
      return 'Nothing has changed in its folder';
    case 'failed':
      return `Failed: ${problem}`;
    case 'cancelled':
      return `Cancelled: ${problem}`;
  }
}

/** Each host name of the ingress takes webhooks at this path and the name of an application. */
export const webhookPathPrefix = '/.selfman/webhook/';

/** The characters of an author's name, a commit's subject or the title of a pull request. Longer ones are cut. */
export const commitTextLengthMax = 200;

/** Returns such a text as one line, without the characters that control a terminal. */
export function commitTextOf(text: string, lengthMax = commitTextLengthMax): string {
  const line = text.replace(/[\s\p{Cc}\u202a-\u202e\u2066-\u2069]+/gu, ' ').trim();

  return line.length > lengthMax ? `${line.slice(0, lengthMax - 1).replace(/\p{Cs}$/u, '')}…` : line;
}
