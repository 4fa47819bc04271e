import { randomBytes, webcrypto } from 'node:crypto';
import type { RoutedPlan } from '../../../apps/hosting/document/index.ts';
import {
  type App,
  type AppPlan,
  type Assignment,
  addressesIn,
  addressProblem,
  asLastDeployed,
  type Count,
  capacityFor,
  convertedSince,
  countOf,
  databaseRunOf,
  droppedAddresses,
  entryOf,
  type Host,
  isRollingOut,
  isStepIn,
  isUncheckedUpdate,
  isUnproven,
  keeperFor,
  keptReleasesOf,
  keptVersionsOf,
  newApp,
  noPlacements,
  operatorStop,
  type PlacedApp,
  predecessorOf,
  type Release,
  type ReleaseContent,
  type RollbackTarget,
  releaseBytesMax,
  releaseOf,
  releasesKept,
  removalOf,
  requestedOf,
  rollbackTargetOf,
  runOf,
  unusedSecrets,
  wasUpdatedSince,
  withCancelledRuns,
  withoutStop,
  withRenewedRemoval,
} from '../../../apps/hosting/index.ts';
import { hasInstances, privilegeOf, runsCode, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { size } from '../../../management/autopilot/index.ts';
import { type Changed, mustWaitFor, type OperationReport, outcomeIsOpen } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { AppStore, Update } from '../runtime/index.ts';
import {
  differingSecrets,
  listedSecrets,
  needsSecret,
  secretsAsIn,
  secretsForCopy,
  withSecretsAsVariables,
} from '../secrets/index.ts';
import {
  type AppState,
  claimAgainst,
  pastReturnText,
  releaseProblemOf,
  waitProblemOf,
  withCancelledDeployments,
  withDoneChange,
} from '../workflows/index.ts';
import { existing, unknownApp } from './appLifecycle.ts';
import { unnamedLosses, wouldUndoDomains } from './appSetup.ts';
import { guardOfMigration, hasMigrated, pointRulesOf, withNextRelease } from './releaseBasis.ts';

/** A command of an operator. */
export interface CommandRequest {
  readonly command: string;
  /** The service whose kept folder it needs. Missing: it gets the first one, if its peer holds that. */
  readonly service?: string | undefined;
  /** It serves `selfman files`, so it runs beside the volumes of a container, with the programs of the machine. */
  readonly files?: boolean;
  /** They take the place of `command`. */
  readonly entryWords?: Assignment['entryWords'];
}

/** The plan and the archive of a new release. */
export interface Deployment {
  readonly plan: AppPlan;
  readonly packed: Uint8Array;
  /** Secrets of this release alone. Their names begin with `releaseValuePrefix`. */
  readonly values?: Readonly<Record<string, string>>;
  /** The application when the plan was completed. */
  readonly before?: App | undefined;
  /** The requester. */
  readonly by?: string | undefined;
  /** Its databases may have later major versions. Only a workflow can deploy that. */
  readonly mayUpgrade?: boolean | undefined;
  /** It takes the images that were last pulled if their registry does not answer. */
  readonly mayUseStoredImages?: boolean | undefined;
  /** It goes on although its restore point lacks some data. */
  readonly mayLackPoint?: boolean | undefined;
  /** The id of its `Turn`. */
  readonly turn?: string | undefined;
}

/** Values by their names; undefined removes a secret. */
export type SecretChanges = Readonly<Record<string, string | undefined>>;

/** A new release. `make` may throw a sentence. */
interface ReleaseRequest {
  readonly by: string | undefined;
  readonly turn?: string | undefined;
  readonly mayLackPoint?: boolean | undefined;
  /** It may name new domains. */
  readonly hasDomains: boolean;
  /** A `deployment` has new files, and starts an application that an operator has stopped. */
  readonly cause: NonNullable<Release['cause']>;
  /** Changes the application first. */
  prepare?(app: App): App;
  /** Returns undefined if no release is needed. */
  make(app: App, all: readonly App[]): ReleaseContent | undefined;
}

/** UPDATE-5: the problem of a deployment that has chosen its images before an update. */
export const updatedMeanwhile = 'an update has changed its images meanwhile';

const ofThisVersion = { hasStrictChecks: true, hasExplicitAccess: true } as const;
const { subtle } = webcrypto;
const idBytes = 4;
const exclusiveKinds: readonly OperationReport['kind'][] = [
  'store-restore',
  'app-restore',
  'database-conversion',
  'database-upgrade',
];

/** The operations of operators on the releases and settings of applications. */
export class AppAdmin {
  readonly #store: AppStore;
  readonly #seal: SecretSeal;
  readonly #changed: () => void;
  readonly #level: () => Promise<number>;

  /** `changed` makes the peer reconcile the applications at once. `level` returns the feature level. */
  constructor(store: AppStore, seal: SecretSeal, changed: () => void, level = async () => 0) {
    this.#level = level;
    this.#store = store;
    this.#seal = seal;
    this.#changed = changed;
  }

  /** Stores the files before the release, so that its instances find them. Returns its number. */
  async deploy(
    name: string,
    { plan, packed, values = {}, before, by, turn, mayLackPoint }: Deployment,
  ): Promise<Result<number, string>> {
    const hash = await hashOf(packed);
    if (!hash.ok) return hash;

    const files = hash.value;
    const checked = await this.check(name, plan);
    if (!checked.ok) return checked;

    const sealed = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, this.#seal.seal(value)]));
    const saved = await this.#store.saveFiles(files, packed);
    const contentFor = (app: App): ReleaseContent => {
      if (before?.expiresMs !== undefined && app.expiresMs === undefined)
        throw new Error(
          `the preview ${name} was removed or expired during this deployment. Deploy again to recreate it`,
        );

      const converted = before && convertedSince(before, app);
      if (converted !== undefined) throw new Error(`${converted} became a managed database meanwhile. Deploy again`);
      if (before !== undefined && wasUpdatedSince(before, app)) throw new Error(updatedMeanwhile);
      if (before !== undefined && wouldUndoDomains(plan, before, app))
        throw new Error(`the domains of ${name} have changed meanwhile. Deploy again`);

      const lost = unnamedLosses(plan, before ?? newApp(name), app);
      if (lost.length > 0)
        throw new Error(`${name} got ${lost.join(', ')} during this deployment, which would drop that. Deploy again`);

      return { ...plan, files, bytes: packed.length, secrets: { ...app.secrets, ...sealed }, ...ofThisVersion };
    };

    if (!saved.ok) {
      void this.#store.removeFiles([files]);
      return failure(saved.error.startsWith(outcomeIsOpen) ? unreachable : saved.error);
    }

    const request = {
      by,
      turn,
      mayLackPoint,
      hasDomains: addressesIn(plan).length > 0,
      cause: 'deployment',
      make: contentFor,
    } as const;
    const released = await this.#release(name, request);
    if (released.ok) return success(released.value!.rollout!.to);

    // A release that may still be stored needs its files, and so does the next attempt of one that waits.
    const mayNeedFiles = [outcomeIsOpen, mustWaitFor, updatedMeanwhile].some((start) =>
      released.error.startsWith(start),
    );
    if (!mayNeedFiles) void this.#store.removeFiles([files]);
    return released;
  }

  /** Stores the files of a deployment, and returns the release that it would make. `secrets` count only for that. */
  async draft(
    app: App,
    { plan, packed, values = {} }: Deployment,
    secrets: SecretChanges = {},
  ): Promise<Result<ReleaseContent, string>> {
    const files = await hashOf(packed);
    if (!files.ok) return files;
    if (!(await this.#store.saveFiles(files.value, packed)).ok) return failure(unreachable);

    const all = this.#sealed(app.secrets, { ...secrets, ...values });
    return success({ ...plan, files: files.value, bytes: packed.length, secrets: all, ...ofThisVersion });
  }

  #sealed(known: App['secrets'], values: SecretChanges): App['secrets'] {
    const sealed = Object.entries(values).map(([secret, value]) => [secret, value && this.#seal.seal(value)]);
    const all = Object.entries({ ...known, ...Object.fromEntries(sealed) });

    return Object.fromEntries(all.filter(([, value]) => value !== undefined)) as App['secrets'];
  }

  /** Fails if the plan names an address of another application, or a secret without a value. Returns the unused secrets. */
  async check(
    name: string,
    plan: AppPlan,
    comingSecrets: readonly string[] = [],
  ): Promise<Result<readonly string[], string>> {
    const apps = await this.#store.apps();
    if (apps === undefined) return failure(unreachable);

    const problem = addressProblem(name, plan, apps);
    if (problem !== undefined) return failure(problem);

    const stored = Object.keys(apps.find((app) => app.name === name)?.secrets ?? {});
    const known = [...new Set([...stored, ...comingSecrets])];
    const missing = listedSecrets(plan).filter((secret) => !known.includes(secret));
    if (missing.length === 0) return success(unusedSecrets(plan, known));

    return failure(
      missing.length === 1
        ? `the secret ${missing[0]} has no value yet. Run: selfman secrets set ${name} ${missing[0]} < FILE`
        : `the secrets ${missing.join(', ')} have no value yet. Run: selfman secrets set ${name} --file FILE`,
    );
  }

  /** Returns why only an administrator may write to the folders of an application: their files may be code. */
  async openFolderProblem(name: string): Promise<string | undefined> {
    const apps = await this.#store.apps();
    if (apps === undefined) return unreachable;

    const app = asLastDeployed(apps.find((one) => one.name === name) ?? newApp(name));
    const services = [currentRelease(app), releaseOf(app, app.live)].flatMap((release) => release?.services ?? []);
    const open = services.find((one) => privilegeOf(one) && one.keep !== undefined);

    return open && `${onlyForAdmins}, because ${open.name} keeps a folder and has ${privilegeOf(open)}`;
  }

  /** Fails while a new release would have to wait. That is cheaper than an attempt to deploy. */
  async checkFree(name: string, turn: string): Promise<Result<undefined, string>> {
    const state = await this.#store.stateOf(name);
    const problem = state.ok ? releaseProblemOf(state.value, turn) : state.error;

    return problem === undefined ? success(undefined) : failure(problem);
  }

  /** Adds a release, and begins to replace the one that serves. Returns the application if it has got one. */
  async #release(name: string, request: ReleaseRequest): Promise<Result<App | undefined, string>> {
    const { by, turn, hasDomains, cause, prepare = (app) => app, make } = request;
    const isDeployment = cause === 'deployment';
    const level = await this.#level();
    let dropped: readonly string[] | undefined;

    const onChange = (state: AppState, all: readonly App[]): Update => {
      const app = prepare(state.app ?? newApp(name));
      const content = make(app, all);
      dropped = undefined;
      if (content === undefined) return { app };

      const problem = addressProblem(name, content, all) ?? releaseProblemOf(state, turn);
      if (problem !== undefined) throw new Error(problem);

      const origin = { by, cause, includes: isDeployment ? undefined : unfinishedReleasesOf(app) };
      const points = pointRulesOf(app, level, isDeployment ? !request.mayLackPoint : undefined);
      const next = withNextRelease({ ...state, app }, { content, origin, ...points }, this.#seal);
      const files = new Set(next.releases.map((release) => release.files));
      dropped = keptReleasesOf(app)
        .map((release) => release.files)
        .filter((one) => !files.has(one));

      const left = withDoneChange(state.pending ?? [], turn);
      if (!isDeployment) return { app: next, pending: left };

      const pending = withCancelledDeployments(left, 'a later deployment has replaced it', turn);
      return { app: withoutStop(next, operatorStop), pending };
    };

    // Only a release with a domain depends on other applications, whose changes would make it try again.
    const done = await this.#store.changeInState(name, onChange, hasDomains);
    if (!done.ok) return done;
    if (dropped === undefined) return success(undefined);

    this.#changed();
    if (dropped.length > 0) void this.#store.removeFiles(dropped);
    return done;
  }

  /**
   * Returns to an earlier release, with its files and settings, and ends pending deployments and the runs of other
   * releases. It never waits. UNDO-1: the secrets for the next release stay the newest ones.
   * `rolledBackBy`: the requester.
   */
  async rollback(
    name: string,
    to: number | undefined,
    rolledBackBy: string,
    isAdmin: boolean,
  ): Promise<Result<Changed, string>> {
    const level = await this.#level();
    let effects: Changed = {};

    const done = await this.#store.changeInState(name, (state) => {
      const before = existing(name, state.app);
      const target = chosenReleaseOf(before, to);
      if (!isAdmin) refuseOpen(target);

      const phase = target.wasLive || target.prepare === '' ? 'replacing' : 'preparing';
      refuseBesideData(state, phase === 'preparing');

      const nowMs = Date.now();
      const back = rollbackTargetOf(before, {
        target,
        by: rolledBackBy,
        nowMs,
        isSame: (a, b) => this.#seal.isSame(a, b),
        valuesWith: (release, newer) => withSecretsAsVariables(release, this.#opened(newer), this.#seal).values,
      });
      effects = this.#effectsOf(back, before, state);

      const guard = phase === 'preparing' ? guardOfMigration(before, level) : undefined;
      const rollout = { to: back.to, phase, sinceMs: nowMs, beganMs: nowMs, reason: '', rolledBackBy, guard } as const;
      const reason = `${rolledBackBy} rolled back to v${target.number}`;

      return {
        app: { ...back.app, ahead: undefined, rollout },
        placed: withCancelledRuns(state.placed, reason, (run) => run.release !== back.to),
        pending: withCancelledDeployments(state.pending ?? [], reason),
      };
    });

    this.#changed();
    return done.ok ? success({ ...releaseIn(done.value!), ...effects }) : done;
  }

  #opened(secrets: App['secrets']): SecretChanges {
    const readable = Object.entries(secrets).filter(([, sealed]) => sealed === '' || this.#seal.canOpen(sealed));

    return Object.fromEntries(readable.map(([secret, sealed]) => [secret, sealed && this.#seal.open(sealed)]));
  }

  /** Returns what a rollback changes or keeps besides the code. */
  #effectsOf({ app, to, keptSecrets, keptPasswords }: RollbackTarget, before: App, { name, sets }: AppState): Changed {
    const release = releaseOf(app, to)!;
    const present = currentRelease(before) ?? release;

    const lists = {
      changedSecrets: differingSecrets(secretsAsIn(release, app), secretsAsIn(present, app), this.#seal),
      newerSecrets: this.newerSecretsOf(app, to),
      keptSecrets,
      keptPasswords,
      keptVersions: keptVersionsOf(name, release, sets),
      dropped: droppedAddresses(before, release),
    };
    return Object.fromEntries(Object.entries(lists).filter(([, list]) => list.length > 0));
  }

  /** Returns the secrets that the next release gets with other values than the one with this number. */
  newerSecretsOf(app: App, number = app.live): readonly string[] {
    const release = releaseOf(app, number);

    return release === undefined ? [] : differingSecrets(secretsAsIn(release, app), app.secrets, this.#seal);
  }

  /** Gives the next release the value that a secret has in the live one, or none if that lacks it. */
  async revertSecret(name: string, secret: string, isAdmin: boolean): Promise<Result<Changed, string>> {
    const done = await this.#store.change(name, (known) => {
      const app = existing(name, known);
      const live = releaseOf(app, app.live);
      if (live === undefined) throw new Error(`${name} has no live release`);
      if (!isAdmin) refuseOpen(live);
      if (isRollingOut(app))
        throw new Error(`${mustWaitFor}the rollout of ${name} v${app.rollout!.to}. selfman operations shows it`);

      const value = entryOf(secretsAsIn(live, app), secret);
      if ((value ?? entryOf(app.secrets, secret)) === undefined) throw new Error(`${name} has no secret ${secret}`);

      const others = Object.entries(app.secrets).filter(([other]) => other !== secret);
      return { ...app, secrets: Object.fromEntries(value === undefined ? others : [...others, [secret, value]]) };
    });

    return done.ok ? success({}) : done;
  }

  /** Adds a release that differs from the current one only in its domains, unless they stay the same. */
  async changeDomains(
    name: string,
    change: (plan: RoutedPlan) => Result<RoutedPlan, string>,
    isAdmin: boolean,
    by?: string,
  ): Promise<Result<Changed, string>> {
    let dropped: readonly string[] = [];
    const make: ReleaseRequest['make'] = (app, all) => {
      const current = currentRelease(app);
      if (current === undefined) throw new Error(unknownApp(name));
      if (app.isStopped) throw new Error(`${name} is stopped. Run: selfman apps start ${name}`);
      if (!isAdmin) refuseOpen(current);

      if (isRollingOut(app) && app.rollout!.phase !== 'failing')
        throw new Error(`${mustWaitFor}the rollout of ${name} v${current.number}. selfman operations shows it`);

      const changed = change(current);
      if (!changed.ok) throw new Error(changed.error);
      if (changed.value === current) return undefined;

      const content = {
        ...current,
        ...changed.value,
        changedSecrets: undefined,
        isPrepared: hasMigrated(app, current),
      };
      const problem = addressProblem(name, content, all, 'Choose another domain');
      if (problem !== undefined) throw new Error(problem);

      dropped = droppedAddresses(app, changed.value);
      return content;
    };

    const released = await this.#release(name, { by, cause: 'domains', hasDomains: true, make });
    if (!released.ok) return released;

    return success(released.value ? { ...releaseIn(released.value), ...(dropped.length > 0 && { dropped }) } : {});
  }

  /** How many instances a service has until the number in its file changes, as far as the policy allows it. */
  async scale(name: string, service: string, count: Count): Promise<Result<Changed, string>> {
    const hosts = (await this.#store.hosts()) ?? [];
    const placed = (await this.#store.placements())?.get(name) ?? noPlacements;
    let allowed = count;
    const done = await this.#store.change(name, (known) => {
      const app = existing(name, known);
      const services = releaseOf(app, app.live || (app.rollout?.to ?? 0))?.services ?? [];
      const found = services.find((one) => one.name === service && hasInstances(one));
      if (found === undefined)
        throw new Error(`${name} has no service ${service}. There are ${services.map((one) => one.name).join(', ')}`);
      if (isStepIn({ services }, found)) throw new Error(`${service} runs to its end, so it has one instance`);
      const isResumed = count.max === 1 && app.paused?.includes(service);
      if (found.keep !== undefined && !isResumed) throw new Error(`${service} keeps a folder, so it has one instance`);

      const overrides = { ...app.overrides, [service]: { count, instead: found.instances } };
      const next = { ...app, overrides, paused: app.paused?.filter((one) => one !== service) };
      const problem = problemWith({ app: next, placed }, found, hosts);
      if (problem !== undefined) throw new Error(problem);

      allowed = countOf(next, found);
      return next;
    });

    this.#changed();
    return done.ok ? success({ instances: allowed }) : done;
  }

  /** Gives secrets values for the next release, or removes those without one. */
  storeSecrets(name: string, values: SecretChanges, isAdmin: boolean): Promise<Result<App | undefined, string>> {
    return this.#store.change(name, (known) => this.#withSecrets(known ?? newApp(name), values, isAdmin));
  }

  #withSecrets(app: App, values: SecretChanges, isAdmin: boolean): App {
    const deployed = asLastDeployed(app);
    if (!isAdmin)
      for (const release of [currentRelease(deployed), releaseOf(deployed, deployed.live)]) refuseOpen(release);

    const secrets = this.#sealed(app.secrets, values);
    const removed = Object.keys(values).filter((secret) => values[secret] === undefined);
    const lost = removed.find(
      (secret) => needsSecret(app.releases.at(-1), secret) || needsSecret(currentRelease(app), secret),
    );
    if (lost !== undefined) throw new Error(`${app.name} uses the secret ${lost}. Deploy it without that first`);

    return withRenewedRemoval({ ...app, secrets });
  }

  /** Like `storeSecrets`, but a deployed application gets a new release with them. A stopped one stays stopped. */
  async setSecrets(
    name: string,
    values: SecretChanges,
    isAdmin = true,
    by?: string,
    turn?: string,
  ): Promise<Result<Changed, string>> {
    const make = (app: App): ReleaseContent | undefined => {
      isRemoved = removalOf(app) !== undefined;

      // A release that does not start may be waiting for just this secret.
      const current = currentRelease(app);
      if (current === undefined) return undefined;

      const { number: _number, atMs: _at, wasLive: _was, ...same } = current;
      const variables = withSecretsAsVariables(current, values, this.#seal).values;
      last = current;

      const secrets = secretsForCopy(current, app.secrets);
      changedSecrets = differingSecrets(current.secrets, secrets, this.#seal);

      return { ...same, changedSecrets, secrets: { ...secrets, ...variables }, isPrepared: hasMigrated(app, current) };
    };

    let last!: Release;
    let isRemoved = false;
    let changedSecrets: readonly string[] = [];
    const prepare = (app: App): App => this.#withSecrets(app, values, isAdmin);
    const released = await this.#release(name, { by, turn, cause: 'secrets', hasDomains: false, prepare, make });
    if (!released.ok) return released;
    if (released.value === undefined) return success(isRemoved ? { isRestorable: true } : {});

    const { overridden } = withSecretsAsVariables(last, values, this.#seal);
    const applied = overridden.filter(({ isApplied }) => isApplied).map((one) => one.name);
    const given = Object.keys(values).filter((secret) => values[secret] !== undefined && !applied.includes(secret));
    const unused = unusedSecrets(last, given);
    return success({
      ...releaseIn(released.value),
      ...(changedSecrets.length > 0 && { changedSecrets }),
      ...(unused.length > 0 && { unused }),
      ...(overridden.length > 0 && { overridden }),
    });
  }

  /** A command with the files and settings of the release that serves, or of a first one that fails. */
  async commandFor(name: string, request: CommandRequest): Promise<Result<Assignment, string>> {
    const { entryWords } = request;
    const run = await this.#runFor(name, request);
    if (!run.ok || entryWords === undefined) return run;

    if (run.value.container === undefined)
      return failure(`${request.service ?? name} runs no container, so it has no entry point`);
    return success({ ...run.value, entryWords });
  }

  async #runFor(
    name: string,
    { command, service, files, entryWords }: CommandRequest,
  ): Promise<Result<Assignment, string>> {
    const state = await this.#store.stateOf(name);
    if (!state.ok) return failure(unreachable);

    const { app } = state.value;
    const release = app && releaseOf(app, app.rollout?.phase === 'failing' ? app.rollout.to : app.live);
    if (app === undefined || release === undefined)
      return failure(app === undefined ? unknownApp(name) : `${name} does not run`);

    const problem = commandProblemOf(state.value);
    if (problem !== undefined) return failure(problem);

    const keeper = keeperFor(release, [], service);
    const chosen = release.services.find((one) => one.name === service);
    const id = `run-${randomBytes(idBytes).toString('hex')}`;
    if (chosen?.engine === 'postgres' && entryWords !== undefined)
      return failure(`${service} is a managed database, whose entry point runs only for its server. Leave out --args`);
    if (chosen?.engine === 'postgres' && !files) return success(databaseRunOf(app, release, chosen, { id, command }));

    const isUsable = chosen !== undefined && (files ? chosen.keep !== undefined : runsCode(chosen));
    if (service !== undefined && !isUsable)
      return failure(`${name} has no service ${service} with ${files ? 'keep or volumes' : 'a command or an image'}`);

    const run = runOf(app, release, { id, command, ...(keeper && { keeper }) }, service);
    return success(
      files && run.container ? { ...run, container: undefined, environment: {}, secrets: {}, uses: [] } : run,
    );
  }
}

/** It hashes outside the thread of the store. */
async function hashOf(packed: Uint8Array): Promise<Result<string, string>> {
  if (packed.length > releaseBytesMax)
    return failure(`the files are larger than ${releaseBytesMax / 1_048_576} MB when they are packed`);

  return success(Buffer.from(await subtle.digest('SHA-256', packed as Uint8Array<ArrayBuffer>)).toString('hex'));
}

/** The release that serves, or the one that is replacing it. POINT-4: a change of settings starts no older image. */
function currentRelease(app: App): ReturnType<typeof releaseOf> {
  return releaseOf(app, isRollingOut(app) ? app.rollout!.to : Math.max(app.live, ...Object.values(app.ahead ?? {})));
}

/** Returns the target of a rollback. While a later release runs in part, that is the live one. */
export function earlierReleaseOf(app: App): Release | undefined {
  return isRollingOut(app) || app.ahead !== undefined
    ? releaseOf(app, app.live)
    : predecessorOf(app.releases, app.live);
}

/** Throws if the application has no such release. */
function chosenReleaseOf(app: App, to: number | undefined): Release {
  const { name, releases } = app;
  const target = to === undefined ? earlierReleaseOf(app) : releaseOf(app, to);
  if (target !== undefined) return target;

  throw new Error(
    to === undefined
      ? `${name} has no earlier release that ran`
      : `${name} has no release v${to}. There are ${releases.map(({ number }) => `v${number}`).join(', ')}`,
  );
}

function unfinishedReleasesOf(app: App): readonly number[] | undefined {
  if (!isRollingOut(app) && !isUnproven(app)) return undefined;

  return [...(app.rollout!.includes ?? []), app.rollout!.to].slice(-releasesKept);
}

/** A client of an earlier version would follow a `release` for ever while its application is stopped. */
function releaseIn({ isStopped, rollout }: App): Changed {
  return isStopped ? { waitingRelease: rollout!.to } : { release: rollout!.to };
}

/** A rollback goes beside an operation on data, unless that is changing the data now, or the rollback would. */
function refuseBesideData(state: AppState, isMigrating: boolean): void {
  const claim = claimAgainst(state, 'start');
  if (claim?.isPastReturn) throw new Error(pastReturnText(claim));
  if (claim?.kind === 'app-restore' || claim?.kind === 'deployment' || claim?.kind === 'database-upgrade')
    throw new Error(waitProblemOf(state, 'start'));
  if (claim !== undefined && claim.kind !== 'restore-point' && isMigrating)
    throw new Error(
      `its release command must not run during ${claim.title}. To end that: selfman operations cancel ${claim.id}`,
    );

  // UPDATE-2: the old release would start on the data that the new one has migrated.
  if (isUncheckedUpdate(state.app!))
    throw new Error(
      `${state.name} is being updated. To end that, and take its data back: selfman operations cancel ${state.name}`,
    );
}

/** OPS-10: no code runs while a workflow has stopped an application to change its data. */
function commandProblemOf(state: AppState): string | undefined {
  const claim = state.app?.isStopped ? claimAgainst(state, 'start') : undefined;
  const isExclusive = claim !== undefined && exclusiveKinds.includes(claim.kind);

  return isExclusive ? `${claim.title} is in progress. Try again after that` : undefined;
}

/** The start of each problem that is a lack of rights. */
export const onlyForAdmins = 'only an administrator may do this';

/** TOKEN-1: a variable such as `NODE_OPTIONS` is code, and code without isolation reaches all applications. */
export function refuseOpen(release: ReleaseContent | undefined): void {
  const open = release?.services.find(privilegeOf);
  if (open !== undefined) throw new Error(`${onlyForAdmins}, because ${open.name} has ${privilegeOf(open)}`);
}

/** Why a service cannot have as many instances as an operator wants. */
function problemWith(owner: PlacedApp, service: StoredService, hosts: readonly Host[]): string | undefined {
  const { app } = owner;
  const { min } = requestedOf(app, service);
  const most = countOf(app, service).max;
  if (min > most)
    return `the policy allows ${most} instances of a service (guardrails.instances), and ${service.name} was to get ${min}`;

  const { instances: fit, instanceBytes, freeBytes } = capacityFor(owner, service, hosts);
  if (min <= fit || hosts.length === 0) return undefined;

  const needed = min * instanceBytes;
  const peers = hosts.length === 1 ? '1 peer' : `${hosts.length} peers`;
  return `${service.name}: ${min} instances need ${size(needed)} of memory, and ${size(freeBytes)} are free on ${peers}. At most ${fit} fit`;
}
