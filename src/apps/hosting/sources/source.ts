import type { CommitDeployment, PlanOptions } from '../../../management/httpApi/index.ts';

/** The losses that an operator has accepted for one deployment. */
export interface Consent {
  readonly mayLeaveData: boolean;
  readonly dropsVariables: boolean;
  readonly mayLackPoint?: boolean;
}

/** The deployment of a commit, as its record has it. */
export interface Attempt extends CommitDeployment {
  /** The id of its pending change. It builds as long as a peer renews that. */
  readonly turn: string;
  /** Counts from 1. A try that is interrupted is followed by another. */
  readonly tries: number;
  /** The number and the time of the newest release, and the beginning of the last rollout, when it began. */
  readonly afterRelease: number;
  readonly afterReleaseMs: number;
  readonly afterRolloutMs: number | undefined;
  /** The hash of the deployed folder. Missing for the top of the repository, where each commit counts. */
  readonly tree?: string | undefined;
  readonly consent?: Consent | undefined;
  /** A stop or a removal has cancelled it, and no operator has chosen a release since. So it is repeated. */
  readonly isPostponed?: true | undefined;
  /** It is skipped if the folder has this hash. */
  readonly unchangedTree?: string | undefined;
  /** The state that the host of the repository has got as the status of the commit. */
  readonly reported?: CommitDeployment['state'] | undefined;
}

/** A branch that is deployed: the followed one, or that of a pull request. */
export interface Target {
  /** The application that runs it. */
  readonly app: string;
  readonly branch: string;
  /** Its commit at the last check; missing before the first one. */
  readonly head?: string | undefined;
  /** An operator wants the head deployed, also if that was tried before. */
  readonly isRequested?: true | undefined;
  /** Goes to the next attempt. */
  readonly consent?: Consent | undefined;
  /** The newest last. */
  readonly attempts: readonly Attempt[];
}

export interface PullTarget extends Target {
  readonly number: number;
  readonly title: string;
  /** It is no longer open, or no longer wanted. The entry stays until its preview is gone. */
  readonly isClosed?: true | undefined;
  /** The secrets that its deployments have set. */
  readonly valueNames?: readonly string[] | undefined;
  /** Its comment, and the state that this shows. */
  readonly comment?: { readonly id: number | undefined; readonly state: string } | undefined;
}

export interface DeployKey {
  readonly url: string;
  /** Sealed. */
  readonly privateKey: string;
  readonly publicKey: string;
  /** The key of the host, from the first connection. */
  readonly knownHosts?: string | undefined;
}

/** A followed branch, as its record has it. */
export interface Source {
  /** Changes with each setting, so that the result of an earlier check is dropped. */
  readonly revision: string;
  readonly by: string;
  readonly url: string;
  readonly folder?: string | undefined;
  /** `domains` and `dropsVariables` end with the first release. So later commands can change the domains. */
  readonly options: PlanOptions;
  readonly api?: string | undefined;
  readonly previewsMax?: number | undefined;
  /** These three are sealed. */
  readonly token?: string | undefined;
  readonly previewValues?: string | undefined;
  readonly webhookSecret: string;
  readonly deployKey?: DeployKey | undefined;
  /** The number of the last attempt. */
  readonly count: number;
  readonly main: Target;
  readonly pulls: readonly PullTarget[];
  /** Its application has had a release, so the lack of one means that it was removed. */
  readonly hasReleased?: true | undefined;
  /** Its application has had a record, for example with secrets. A removal before that one does not count. */
  readonly hasExisted?: true | undefined;
  /** SOURCE-9: it comes from a backup, whose system may still run. Nothing is fetched or reported. */
  readonly isPaused?: true | undefined;
  /** It is no longer followed. The record stays until its previews are gone, and its commits have their statuses. */
  readonly isEnding?: true | undefined;
}

export function targetsOf({ main, pulls }: Source): readonly Target[] {
  return [main, ...pulls];
}

export function isPull(target: Target): target is PullTarget {
  return 'number' in target;
}

export function environmentOfPull(number: number): string {
  return `pr-${number}`;
}

/** Returns the source with each target changed. */
export function withTargets(source: Source, change: <T extends Target>(target: T) => T): Source {
  return { ...source, main: change(source.main), pulls: source.pulls.map(change) };
}

export function withAttempt(source: Source, number: number, change: (attempt: Attempt) => Attempt): Source {
  return withTargets(source, (target) => ({
    ...target,
    attempts: target.attempts.map((attempt) => (attempt.number === number ? change(attempt) : attempt)),
  }));
}

/** Returns a source of a backup as it is restored. Backups have no previews. */
export function restoredSource(source: Source): Source {
  return { ...source, pulls: [], isPaused: true, hasExisted: undefined };
}
