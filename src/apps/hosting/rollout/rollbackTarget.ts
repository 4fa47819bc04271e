/** UNDO-3: a rollback takes code and settings back, and keeps passwords and newer secrets. */
import { type App, entryOf, isRollingOut, type Release, releaseOf } from '../app.ts';
import { localVariablesName } from '../containers/localVariables.ts';
import { withUnchanged } from '../containers/unchangedServices.ts';
import { releaseValuePrefix } from '../references.ts';
import { unusedSecrets, withAllSecrets } from '../variables.ts';
import { withLaterFiles } from './fileTimes.ts';
import { servicesGuardedIn, withPresentPasswords } from './keptPasswords.ts';

type Secrets = Release['secrets'];

export interface RollbackRequest {
  readonly target: Release;
  readonly by: string;
  readonly nowMs: number;
  /** Compares two sealed values. Missing: by their text, which is the same for a value that was only passed on. */
  readonly isSame?: (a: string, b: string) => boolean;
  /** Returns the local values of a release that change with these secrets. */
  readonly valuesWith?: (release: Release, newer: Secrets) => Secrets;
}

export interface RollbackTarget {
  /** It has the release `to`, and still its former rollout. */
  readonly app: App;
  readonly to: number;
  /** The secrets that keep their present values. */
  readonly keptSecrets: readonly string[];
  /** The services that keep a password which the target lacked. */
  readonly keptPasswords: readonly string[];
}

/**
 * Returns the release to which a rollback goes. Newer secrets need a copy of the target, because a restore of its data
 * may need the old values.
 */
export function rollbackTargetOf(before: App, request: RollbackRequest): RollbackTarget {
  const { target, by, nowMs, isSame = (a, b) => a === b, valuesWith } = request;
  const present = releaseOf(before, isRollingOut(before) ? before.rollout!.to : before.live) ?? target;
  if (isSecretChangeOf(target, present)) return { app: before, to: target.number, keptSecrets: [], keptPasswords: [] };

  const origin = target.copyOf ?? target.number;
  const lastCopy = before.releases.findLast(({ copyOf }) => copyOf === origin);
  const to = target.number === before.live ? target.number : (lastCopy ?? target).number;
  const keptPasswords = servicesGuardedIn(before, to);
  const app = withLaterFiles(withPresentPasswords(before, to), to, nowMs);
  const release = releaseOf(app, to)!;

  const newer = to === app.live ? {} : newerSecretsOf(app, { release, present, isSame });
  const keptSecrets = Object.keys(newer).sort();
  if (keptSecrets.length === 0) return { app, to, keptSecrets, keptPasswords };

  const secrets = { ...release.secrets, ...newer, ...valuesWith?.(release, newer) };
  const content = withAllSecrets({ ...release, secrets }, Object.keys(secrets));
  const copy: Release = {
    ...content,
    services: withUnchanged(content, releaseOf(app, app.live), isSame),
    number: Math.max(...app.releases.map(({ number }) => number)) + 1,
    atMs: nowMs,
    by,
    cause: 'rollback',
    copyOf: origin,
    replaces: release.replaces ?? origin - 1,
    changedSecrets: undefined,
    failure: undefined,
  };

  return { app: { ...app, releases: [...app.releases, copy] }, to: copy.number, keptSecrets, keptPasswords };
}

/** Whether a release was made from the target only to change secrets. Its rollback is meant to undo that. */
function isSecretChangeOf(target: Release, { changedSecrets, replaces, files }: Release): boolean {
  return changedSecrets !== undefined && replaces === target.number && files === target.files;
}

interface Comparison {
  readonly release: Release;
  readonly present: Release;
  readonly isSame: (a: string, b: string) => boolean;
}

/** Returns the present values of the secrets that a release would get with older values, or not at all. */
function newerSecretsOf(app: App, { release, present, isSame }: Comparison): Secrets {
  const hasValue = (name: string, value: string | undefined): boolean => {
    const own = entryOf(release.secrets, name);
    return own !== undefined && value !== undefined && (own === value || isSame(own, value));
  };

  const names = Object.keys(present.secrets).filter((name) => !name.startsWith(releaseValuePrefix));
  const unused = unusedSecrets(release, names);
  const mayBeVariable = Object.hasOwn(release.secrets, localVariablesName);
  const isNewer = ([name, value]: readonly [string, string]): boolean =>
    names.includes(name) &&
    (mayBeVariable || !unused.includes(name)) &&
    !hasValue(name, value) &&
    !hasValue(name, entryOf(app.secrets, name));

  return Object.fromEntries(Object.entries(present.secrets).filter(isNewer));
}
