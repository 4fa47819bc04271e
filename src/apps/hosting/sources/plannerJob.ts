/** The messages between a peer and the planner, the confined program that reads repositories and projects. */
import type { AppSetup, Commit, PlanOptions } from '../../../management/httpApi/index.ts';

/** The planner finds its job in this file of its folder, and deletes it. */
export const plannerJobFile = 'job.json';

export interface GitRemote {
  readonly url: string;
  /** A password, or `USER:PASSWORD`, for the host of an HTTP URL. */
  readonly token?: string | undefined;
  readonly privateKey?: string | undefined;
  /** Missing: the key of a host is accepted at the first connection. */
  readonly knownHosts?: string | undefined;
}

interface HeadsJob {
  readonly kind: 'heads';
  readonly remote: GitRemote;
  readonly branches: readonly string[];
}

interface CommitProject {
  readonly kind: 'commit';
  readonly remote: GitRemote;
  readonly hash: string;
  readonly folder: string | undefined;
  /** The planner stops if the folder has this hash. */
  readonly unchangedTree?: string | undefined;
  /** Lines that follow those of the environment's own file. */
  readonly values?: string | undefined;
}

export interface PlanJob {
  readonly kind: 'plan';
  readonly project: CommitProject | { readonly kind: 'files'; readonly files: Readonly<Record<string, string>> };
  readonly app: string;
  readonly options: PlanOptions;
  readonly setup: AppSetup;
  /** For an environment: the format of the application without it. */
  readonly mainFormat?: AppSetup['format'];
}

export type PlannerJob = HeadsJob | PlanJob;

/** The planner prints it as one line of JSON. The packed files of a plan follow that. */
export type PlannerResult =
  | {
      readonly kind: 'heads';
      readonly defaultBranch?: string | undefined;
      /** Branches and their commits. One that does not exist is missing. */
      readonly heads: readonly (readonly [string, string])[];
      readonly knownHosts?: string | undefined;
    }
  | {
      readonly kind: 'plan';
      readonly commit?: Commit | undefined;
      readonly tree?: string | undefined;
      readonly plan: unknown;
      readonly build: string;
      readonly values: unknown;
      readonly secrets?: Readonly<Record<string, string>> | undefined;
      /** The output of `deploy --check`, and the lines that `deploy` prints first. */
      readonly text: string;
      readonly notes: readonly string[];
    }
  | { readonly kind: 'unchanged'; readonly commit: Commit; readonly tree: string }
  /** `invalid`: the files are at fault. `unreachable`: another try may succeed. */
  | { readonly kind: 'invalid' | 'unreachable'; readonly text: string; readonly commit?: Commit | undefined };
