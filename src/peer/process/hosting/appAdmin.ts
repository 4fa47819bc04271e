import { randomBytes, webcrypto } from 'node:crypto';
import type { RoutedPlan } from '../../../apps/hosting/document/index.ts';
import {
  type App,
  type AppPlan,
  type Assignment,
  addressesIn,
  addressProblem,
  type Count,
  capacityFor,
  convertedSince,
  countOf,
  databaseRunOf,
  droppedAddresses,
  entryOf,
  generatedSecretsOf,
  type Host,
  isRollingOut,
  isStepIn,
  keeperFor,
  newApp,
  noPlacements,
  type PlacedApp,
  predecessorOf,
  type ReleaseContent,
  releaseBytesMax,
  releaseOf,
  releaseValuePrefix,
  requestedOf,
  runOf,
  servicesOpenedBy,
  unusedSecrets,
  withRelease,
  withRestartOf,
  withUnchanged,
} from '../../../apps/hosting/index.ts';
import { authSecretsOf, hasInstances, runsCode, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { size } from '../../../management/autopilot/index.ts';
import type { Changed } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { AppStore } from '../runtime/index.ts';
import { unnamedLosses, wouldUndoDomains } from './appSetup.ts';
import { withSecretsAsVariables } from './releaseVariables.ts';

/** A command of an operator. */
export interface CommandRequest {
  readonly command: string;
  /** The service whose kept folder it needs. Missing: it gets the first one, if its peer holds that. */
  readonly service?: string | undefined;
  /** It serves `selfman files`, so it runs beside the volumes of a container, with the programs of the machine. */
  readonly files?: boolean;
}

/** The plan and the archive of a new release. */
export interface Deployment {
  readonly plan: AppPlan;
  readonly packed: Uint8Array;
  /** Secrets of this release alone. Their names begin with `releaseValuePrefix`. */
  readonly values?: Readonly<Record<string, string>>;
  /** The application when the plan was completed. */
  readonly before?: App | undefined;
}

/** Values by their names; undefined removes a secret. */
export type SecretChanges = Readonly<Record<string, string | undefined>>;

export type AppChange = 'start' | 'stop' | 'restart';

const { subtle } = webcrypto;
const idBytes = 4;
const unknown = (name: string): string =>
  name.includes('.')
    ? `${name} names a service, but this command acts on a whole application. Use ${name.split('.')[0]}`
    : `there is no application ${name}. selfman apps lists them`;

/** The operations of operators on applications. */
export class AppAdmin {
  readonly #store: AppStore;
  readonly #seal: SecretSeal;
  readonly #changed: () => void;

  /** `changed` makes the peer reconcile the applications at once. */
  constructor(store: AppStore, seal: SecretSeal, changed: () => void) {
    this.#store = store;
    this.#seal = seal;
    this.#changed = changed;
  }

  /** Stores the files before the release, so that its instances find them. Returns its number. */
  async deploy(name: string, { plan, packed, values = {}, before }: Deployment): Promise<Result<number, string>> {
    if (packed.length > releaseBytesMax)
      return failure(`the files are larger than ${releaseBytesMax / 1_048_576} MB when they are packed`);

    // Hashes outside the thread of the store.
    const files = Buffer.from(await subtle.digest('SHA-256', packed)).toString('hex');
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
      if (before !== undefined && wouldUndoDomains(plan, before, app))
        throw new Error(`the domains of ${name} have changed meanwhile. Deploy again`);

      const lost = unnamedLosses(plan, before ?? newApp(name), app);
      if (lost.length > 0)
        throw new Error(`${name} got ${lost.join(', ')} during this deployment, which would drop that. Deploy again`);

      return { ...plan, files, bytes: packed.length, secrets: { ...app.secrets, ...sealed }, hasStrictChecks: true };
    };

    const released = saved.ok ? await this.#release(name, addressesIn(plan).length > 0, contentFor) : saved;
    if (!released.ok) void this.#store.removeFiles([files]);
    return released;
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

    const app = apps.find((one) => one.name === name) ?? newApp(name);
    const services = [currentRelease(app), releaseOf(app, app.live)].flatMap((release) => release?.services ?? []);
    const open = services.find(({ isolation, keep }) => isolation === 'none' && keep !== undefined);

    return open && `${onlyForAdmins}, because ${open.name} keeps a folder and has isolation: none`;
  }

  /** Adds a release, and begins to replace the one that serves. Returns its number. `hasDomains`: it may name new ones. */
  async #release(
    name: string,
    hasDomains: boolean,
    make: (app: App, all: readonly App[]) => ReleaseContent,
  ): Promise<Result<number, string>> {
    let dropped: readonly string[] = [];
    const onChange = (known: App | undefined, all: readonly App[]): App => {
      const app = known ?? newApp(name);
      const content = make(app, all);
      const problem = addressProblem(name, content, all);
      if (problem !== undefined) throw new Error(problem);

      const services = withUnchanged(content, releaseOf(app, app.live), (a, b) => this.#seal.isSame(a, b));
      const next = withRelease(app, { ...content, services }, Date.now());
      const files = new Set(next.releases.map((release) => release.files));
      dropped = app.releases.map((release) => release.files).filter((one) => !files.has(one));
      return next;
    };

    // Only a release with a domain depends on other applications, whose changes would make it try again.
    const done = hasDomains
      ? await this.#store.changeAmongAll(name, onChange)
      : await this.#store.change(name, (known) => onChange(known, []));
    if (!done.ok) return done;

    this.#changed();
    if (dropped.length > 0) void this.#store.removeFiles(dropped);
    return success(done.value!.rollout!.to);
  }

  /** Returns to an earlier release, with its files, settings and secrets. `rolledBackBy`: the requester. */
  async rollback(
    name: string,
    to: number | undefined,
    rolledBackBy: string,
    isAdmin: boolean,
  ): Promise<Result<Changed, string>> {
    let dropped: readonly string[] = [];
    const done = await this.#store.change(name, (app) => {
      if (app === undefined) throw new Error(unknown(name));

      // During a rollout the release before is the one that still serves.
      const earlier = isRollingOut(app) ? releaseOf(app, app.live) : predecessorOf(app.releases, app.live);
      const target = to === undefined ? earlier : releaseOf(app, to);
      if (target === undefined)
        throw new Error(
          to === undefined
            ? `${name} has no earlier release that ran`
            : `${name} has no release v${to}. There are ${app.releases.map(({ number }) => `v${number}`).join(', ')}`,
        );
      if (!isAdmin) refuseOpen(target);
      dropped = droppedAddresses(app, target);

      const nowMs = Date.now();
      const phase = target.wasLive || target.prepare === '' ? 'replacing' : 'preparing';
      const rollout = { to: target.number, phase, sinceMs: nowMs, beganMs: nowMs, reason: '' } as const;
      const secrets = { ...generatedSecretsOf(app), ...secretsOf(target, 'application') };
      return { ...app, rollout: { ...rollout, rolledBackBy }, secrets };
    });
    this.#changed();
    if (!done.ok) return done;

    const app = done.value!;
    const opened = servicesOpenedBy(app, app.rollout!.to);
    return success({
      release: app.rollout!.to,
      ...(opened.length > 0 && { opened }),
      ...(dropped.length > 0 && { dropped }),
    });
  }

  /** Adds a release that differs from the current one only in its domains, unless they stay the same. */
  async changeDomains(
    name: string,
    change: (plan: RoutedPlan) => Result<RoutedPlan, string>,
    isAdmin: boolean,
  ): Promise<Result<Changed, string>> {
    let dropped: readonly string[] = [];
    let isUnchanged = false;
    const released = await this.#release(name, true, (app, all) => {
      const current = currentRelease(app);
      if (current === undefined) throw new Error(unknown(name));
      if (app.isStopped) throw new Error(`${name} is stopped. Run: selfman apps start ${name}`);
      if (!isAdmin) refuseOpen(current);

      if (isRollingOut(app) && app.rollout!.phase !== 'failing')
        throw new Error(`v${current.number} of ${name} is being deployed. Try again when it is live`);

      const changed = change(current);
      if (!changed.ok) throw new Error(changed.error);

      // Only an error ends the transaction without a release.
      isUnchanged = changed.value === current;
      if (isUnchanged) throw new Error(`${name} has these domains already`);

      const content = { ...current, ...changed.value, isPrepared: current.wasLive };
      const problem = addressProblem(name, content, all, 'Choose another domain');
      if (problem !== undefined) throw new Error(problem);

      dropped = droppedAddresses(app, changed.value);
      return content;
    });
    if (isUnchanged) return success({});

    return released.ok ? success({ release: released.value, ...(dropped.length > 0 && { dropped }) }) : released;
  }

  change(name: string, what: AppChange): Promise<Result<Changed, string>> {
    return this.#change(name, (app) => {
      if (what === 'restart') return { ...app, restarts: app.restarts + 1 };
      if (what === 'stop') return { ...app, isStopped: true, sleep: undefined };

      const sleep = app.sleep && ({ phase: 'waking', sinceMs: Date.now() } as const);
      return { ...app, isStopped: false, awaitsData: undefined, sleep };
    });
  }

  restartService(name: string, service: string): Promise<Result<Changed, string>> {
    return this.#change(name, (app) => withRestartOf(app, service));
  }

  /** How many instances a service has until the number in its file changes, as far as the policy allows it. */
  async scale(name: string, service: string, count: Count): Promise<Result<Changed, string>> {
    const hosts = (await this.#store.hosts()) ?? [];
    const placed = (await this.#store.placements())?.get(name) ?? noPlacements;
    let allowed = count;
    const done = await this.#change(name, (app) => {
      const services = releaseOf(app, app.live || (app.rollout?.to ?? 0))?.services ?? [];
      const found = services.find((one) => one.name === service && hasInstances(one));
      if (found === undefined)
        throw new Error(`${name} has no service ${service}. There are ${services.map((one) => one.name).join(', ')}`);
      if (isStepIn({ services }, found)) throw new Error(`${service} runs to its end, so it has one instance`);
      if (found.keep !== undefined) throw new Error(`${service} keeps a folder, so it has one instance`);

      const next = { ...app, overrides: { ...app.overrides, [service]: { count, instead: found.instances } } };
      const problem = problemWith({ app: next, placed }, found, hosts);
      if (problem !== undefined) throw new Error(problem);

      allowed = countOf(next, found);
      return next;
    });
    return done.ok ? success({ instances: allowed }) : done;
  }

  /** Gives secrets values for the next release, or removes those without one. */
  storeSecrets(name: string, values: SecretChanges, isAdmin: boolean): Promise<Result<App | undefined, string>> {
    const changed = (app: App): App['secrets'] => {
      const sealed = Object.entries(values).map(([secret, value]) => [secret, value && this.#seal.seal(value)]);
      const all = { ...app.secrets, ...Object.fromEntries(sealed) };
      return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as App['secrets'];
    };

    return this.#store.change(name, (known) => {
      const app = known ?? newApp(name);
      if (!isAdmin) for (const release of [currentRelease(app), releaseOf(app, app.live)]) refuseOpen(release);

      const last = app.releases.at(-1);
      const used = last === undefined || last.hasAllSecrets ? [] : listedSecrets(last);
      const secrets = changed(app);
      const lost = used.find((secret) => entryOf(secrets, secret) === undefined);
      if (lost !== undefined) throw new Error(`${name} uses the secret ${lost}. Deploy it without that first`);
      return { ...app, secrets };
    });
  }

  /** Like `storeSecrets`, but a running application gets a new release with them. */
  async setSecrets(name: string, values: SecretChanges, isAdmin = true): Promise<Result<Changed, string>> {
    const done = await this.storeSecrets(name, values, isAdmin);
    if (!done.ok) return done;

    // A release that does not start may be waiting for just this secret.
    const known = currentRelease(done.value!);
    if (known === undefined) return success({});

    let last = known;
    const released = await this.#release(name, false, (app) => {
      // Another command may have changed or replaced the release since.
      const current = currentRelease(app);
      if (current === undefined) throw new Error(unknown(name));
      if (!isAdmin) refuseOpen(current);
      last = current;

      const { number: _number, atMs: _at, wasLive: _was, ...same } = current;
      const variables = withSecretsAsVariables(current, values, this.#seal).values;
      return { ...same, secrets: { ...app.secrets, ...secretsOf(current, 'release'), ...variables } };
    });
    if (!released.ok) return released;

    const { overridden } = withSecretsAsVariables(last, values, this.#seal);
    const applied = overridden.filter(({ isApplied }) => isApplied).map((one) => one.name);
    const given = Object.keys(values).filter((secret) => values[secret] !== undefined && !applied.includes(secret));
    const unused = unusedSecrets(last, given);
    return success({
      release: released.value,
      ...(unused.length > 0 && { unused }),
      ...(overridden.length > 0 && { overridden }),
    });
  }

  async #change(name: string, change: (app: App) => App): Promise<Result<Changed, string>> {
    const done = await this.#store.change(name, (app) => {
      if (app === undefined) throw new Error(unknown(name));
      return change(app);
    });
    this.#changed();
    return done.ok ? success({}) : done;
  }

  async remove(name: string): Promise<Result<Changed, string>> {
    let files: readonly string[] = [];
    const done = await this.#store.change(name, (app) => {
      if (app === undefined) throw new Error(unknown(name));
      files = app.releases.map((release) => release.files);

      const secrets = generatedSecretsOf(app);
      const mustKeep =
        app.releases.some(({ remembered }) => remembered?.followsHints) && Object.keys(secrets).length > 0;
      return mustKeep ? { ...newApp(name), secrets } : undefined;
    });

    this.#changed();
    if (!done.ok) return done;

    void this.#store.removeFiles(files);
    return success(done.value === undefined ? {} : { hasKeptSecrets: true });
  }

  /** A command with the files and settings of the release that serves, or of a first one that fails. */
  async commandFor(name: string, { command, service, files }: CommandRequest): Promise<Result<Assignment, string>> {
    const apps = await this.#store.apps();
    if (apps === undefined) return failure(unreachable);

    const app = apps.find((one) => one.name === name);
    const release = app && releaseOf(app, app.rollout?.phase === 'failing' ? app.rollout.to : app.live);
    if (app === undefined || release === undefined)
      return failure(app === undefined ? unknown(name) : `${name} does not run`);

    const problem = await this.#store.restoreProblemOf(app);
    if (problem !== undefined) return failure(problem);

    const keeper = keeperFor(release, [], service);
    const chosen = release.services.find((one) => one.name === service);
    const id = `run-${randomBytes(idBytes).toString('hex')}`;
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

/** The release that serves, or the one that is replacing it. */
function currentRelease(app: App): ReturnType<typeof releaseOf> {
  return releaseOf(app, isRollingOut(app) ? app.rollout!.to : app.live);
}

/** The start of each problem that is a lack of rights. */
export const onlyForAdmins = 'only an administrator may do this';

/** TOKEN-1: a variable such as `NODE_OPTIONS` is code, and code without isolation reaches all applications. */
function refuseOpen(release: ReleaseContent | undefined): void {
  const open = release?.services.find(({ isolation }) => isolation === 'none');
  if (open !== undefined) throw new Error(`${onlyForAdmins}, because ${open.name} has isolation: none`);
}

function secretsOf({ secrets }: ReleaseContent, owner: 'application' | 'release'): App['secrets'] {
  const ownerOf = (name: string): string => (name.startsWith(releaseValuePrefix) ? 'release' : 'application');
  return Object.fromEntries(Object.entries(secrets).filter(([name]) => ownerOf(name) === owner));
}

function listedSecrets({ services, jobs }: AppPlan): readonly string[] {
  const variables = [...services, ...jobs].flatMap(({ secrets }) => secrets);

  return [...new Set([...variables, ...services.flatMap(authSecretsOf)])];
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
