import {
  type App,
  type AppPlan,
  addressesIn,
  basisOf,
  entryOf,
  isRehearsed,
  isSameChange,
  keptVersionsOf,
  noUpdates,
  type Offer,
  obstacleOfApp,
  offersFor,
  type Page,
  registrySecret,
  releaseOf,
  textOfAddress,
  type UpdateSubject,
  updatableReleaseOf,
  updatesReportOf,
  wasUpdatedSince,
  withSightings,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { type Settings, updateSettingsOf } from '../../../management/autopilot/index.ts';
import {
  type AppUpdatesReport,
  type ImageChange,
  isUnderWay,
  noImagesText,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { Draft } from '../hosting/index.ts';
import { LoopAdmin } from '../loops/index.ts';
import { readAppState, type WorkflowRecord, type Workflows } from '../workflows/index.ts';
import type { databaseUpgrade } from './databaseUpgrade.ts';
import { findUpdates } from './imageSearch.ts';
import { checkMsMax } from './limits.ts';
import { majorChangesAmong } from './majorChanges.ts';
import { pagesInUse, pagesSeenHere, sealPages } from './pageReader.ts';
import { registryOf } from './registry.ts';
import type { rehearsal } from './rehearsal.ts';
import type { RehearsalInput } from './rehearsalWork.ts';
import type { update } from './update.ts';
import type { UpdateParts } from './updateParts.ts';

export interface UpdateAdminInit {
  readonly root: Root;
  readonly parts: UpdateParts;
  readonly workflows: Workflows;
  readonly definitions: {
    readonly rehearsal: ReturnType<typeof rehearsal>;
    readonly update: ReturnType<typeof update>;
    readonly databaseUpgrade: ReturnType<typeof databaseUpgrade>;
  };
  /** Returns the policy as this peer has last read it. */
  settings(): Settings;
}

/** Selects the update of one service. Without one the application must have a single update. */
export interface UpdateChoice {
  readonly app: string;
  readonly service?: string | undefined;
}

type Begun = Promise<Result<string, string>>;

const { apps, machineUpdates, updates, upgrade, workflows } = systemRecords;
const oldPeers = 'rehearsals and updates need the current version on all peers. Upgrade them first';

/** The updates of all applications, for operators and for the loop. The methods that begin a workflow return its id. */
export class UpdateAdmin {
  readonly #init: UpdateAdminInit;

  constructor(init: UpdateAdminInit) {
    this.#init = init;
  }

  get settings(): Settings {
    return this.#init.settings();
  }

  /** Returns the applications with images from registries. */
  async subjects(): Promise<Result<readonly UpdateSubject[], string>> {
    const { records } = this.#init.root;

    // In this order, a workflow that ends meanwhile is seen with its outcome, or as running.
    const running = await records.list(workflows);
    const [all, known] = await Promise.all([records.list(apps), records.list(updates)]);
    if (!all.ok || !known.ok || !running.ok) return failure(unreachable);

    const { settings } = this;
    return success(
      [...all.value.values()].filter(updatableReleaseOf).map((app) => ({
        app,
        record: known.value.get(app.name) ?? noUpdates,
        settings: updateSettingsOf(settings, app.name),
        work: [...running.value.values()].flatMap((one) => (one.app === app.name && workOf(one)) || [])[0],
      })),
    );
  }

  async list(): Promise<Result<readonly AppUpdatesReport[], string>> {
    const subjects = await this.subjects();
    if (!subjects.ok) return subjects;

    const hasOffers = subjects.value.some(({ record }) => record.offers.length > 0);
    const situation = { nowMs: Date.now(), obstacle: hasOffers ? await this.obstacle() : undefined };
    return success(subjects.value.map((subject) => updatesReportOf(subject, situation)));
  }

  /** Returns why the loop must not begin a rehearsal or an update now, as a clause. */
  async obstacle(): Promise<string | undefined> {
    const { root, parts } = this.#init;
    const [held, machines, upgrading] = await Promise.all([
      new LoopAdmin(root.records).held(),
      root.records.get(machineUpdates),
      root.records.get(upgrade),
    ]);
    if (!machines.ok || !upgrading.ok) return unreachable;

    if (held.includes('updates')) return 'the loop updates is held';
    if (this.settings.authority.protect !== 'act') return 'loops.protect in the policy is not act';
    if (machines.value?.turn !== undefined) return `the machine of ${machines.value.turn.peer} is in maintenance`;
    if (upgrading.value !== undefined && isUnderWay(upgrading.value)) return 'the peers are being upgraded';

    return (await parts.lacksPeer()) ? 'a peer is absent' : undefined;
  }

  /** Returns the pages of an application that the ingress of this peer has seen. */
  async pagesOf(name: string, left: AbortSignal): Promise<readonly Page[]> {
    const found = await this.#init.root.records.get(apps.at(name));
    const release = found.ok && found.value ? releaseOf(found.value, found.value.live) : undefined;

    return release === undefined ? [] : pagesSeenHere(this.#init.parts, name, release, left);
  }

  /** Asks the registries of an application now. */
  async check(name: string): Promise<Result<object, string>> {
    const { root, parts } = this.#init;
    const subject = await this.#subjectOf(name);
    if (!subject.ok) return subject;
    if (parts.runner === undefined) return failure('this peer runs no applications: ask another one');

    const { app, record, settings } = subject.value;
    const release = releaseOf(app, app.live)!;
    const sealed = entryOf(app.secrets, registrySecret);
    const logins = sealed && parts.seal.canOpen(sealed) ? parts.seal.open(sealed) : '';
    const registry = registryOf(parts.runner, { app: name, logins }, AbortSignal.timeout(checkMsMax));

    const state = await root.records.transact((tx) => readAppState(tx, name));
    if (!state.ok) return state;

    const kept = keptVersionsOf(name, release, state.value.sets);
    const services = release.services.filter((one) => !kept.some(({ service }) => service === one.name));
    const misfit = kept.map(
      ({ service, major }) => `${service} runs PostgreSQL ${major}, which v${app.live} does not name`,
    );

    const { found, announcements, failures, majors } = await findUpdates(
      { services },
      settings.reach,
      registry,
      record.majors,
    );
    const pages = sealPages(parts.seal, await pagesInUse(parts, name, release, record.pages));
    const check = { atMs: Date.now(), basis: basisOf(subject.value), problem: failures[0]?.problem ?? misfit[0] };
    const isUnknown = ({ changes }: Offer): boolean =>
      failures.some((one) => one.services.includes(changes[0]!.service));

    const stored = await root.records.transact(async (tx) => {
      const known = (await tx.get(updates.at(name))) ?? noUpdates;
      const former = offersFor(app, known);
      const offers = [...withSightings(former, found, known, check.atMs), ...former.filter(isUnknown)];

      tx.put(updates.at(name), { ...known, check, offers, announcements, majors, pages });
    });
    return stored.ok ? success({}) : stored;
  }

  /** Rehearses the release of a deployment, or the images of an update. */
  async rehearse(input: RehearsalInput, by: string): Begun {
    const { root, workflows: all, definitions } = this.#init;

    return (await reachesLevel(root, levelFor.updates))
      ? all.begin(definitions.rehearsal, input, by)
      : failure(oldPeers);
  }

  /** Begins to deploy a release that upgrades databases. The value is undefined if it upgrades none. */
  async upgrade(
    app: string,
    { content, before }: Draft,
    by: string,
    acceptsUnknown = false,
  ): Promise<Result<string | undefined, string>> {
    const { root, parts, workflows: all, definitions } = this.#init;
    if (!(await reachesLevel(root, levelFor.updates))) return failure(oldPeers);

    const [data, known] = await Promise.all([parts.data.list(), root.records.get(apps.at(app))]);
    if (!data.ok || !known.ok) return failure(unreachable);

    const majors = majorChangesAmong(data.value, app, content);
    if (majors.length === 0) return success(undefined);

    if (known.value && wasUpdatedSince(before, known.value))
      return failure(`${app} was updated meanwhile. Deploy again`);

    const live = known.value && releaseOf(known.value, known.value.live);
    const textOf = (plan: AppPlan | undefined): string =>
      plan ? addressesIn(plan).map(textOfAddress).sort().join() : '';
    if (textOf(content) !== textOf(live))
      return failure('it also changes the domains. Deploy that first, with the old version');

    return all.begin(definitions.databaseUpgrade, { app, content, majors, acceptsUnknown }, by);
  }

  /** UPDATE-2: it needs a rehearsal that has passed. With `acceptsUnknown` one that has proved nothing will do. */
  async apply(name: string, changes: readonly ImageChange[], by: string, acceptsUnknown = false): Begun {
    const subject = await this.#subjectOf(name);
    if (!subject.ok) return subject;

    const { app, record } = subject.value;
    const offer = offersFor(app, record).find((one) => isSameChange(one.changes, changes));
    const isAccepted = acceptsUnknown && offer?.rehearsal?.outcome === 'unknown';
    if (offer === undefined || !(isAccepted || isRehearsed(offer, app, Date.now())))
      return failure(`no rehearsal of this update has passed with v${app.live}. Run: selfman updates apply ${name}`);

    const obstacle = obstacleOfApp(app);
    if (obstacle !== undefined) return failure(obstacle);

    const input = { app: name, changes, live: app.live, startMs: offer.rehearsal!.startMs };
    return this.#init.workflows.begin(this.#init.definitions.update, input, by);
  }

  /** Returns the images of an update that the last check has found. */
  async changesOf({
    app: name,
    service,
  }: UpdateChoice): Promise<Result<{ app: App; changes: Offer['changes'] }, string>> {
    const subject = await this.#subjectOf(name);
    if (!subject.ok) return subject;

    const { app, record } = subject.value;
    const isMeant = ({ changes }: Offer): boolean => changes.some((one) => one.service === (service ?? one.service));
    const [offer, other] = offersFor(app, record).filter(isMeant);
    if (other !== undefined) return failure(`${name} has several updates. Name a service`);

    return offer === undefined
      ? failure(`no update of ${service === undefined ? name : `${name}.${service}`} is known`)
      : success({ app, changes: offer.changes });
  }

  async #subjectOf(name: string): Promise<Result<UpdateSubject, string>> {
    if (!(await reachesLevel(this.#init.root, levelFor.updates))) return failure(oldPeers);

    const subjects = await this.subjects();
    if (!subjects.ok) return subjects;

    const subject = subjects.value.find(({ app }) => app.name === name);
    return subject ? success(subject) : failure(noImagesText(name));
  }
}

function workOf({ kind, input }: WorkflowRecord): UpdateSubject['work'] {
  if (kind === 'database-upgrade') return { kind: 'rehearsal' };

  const isOwn = kind === 'rehearsal' || kind === 'update';

  return isOwn ? { kind, changes: (input as RehearsalInput).changes } : undefined;
}
