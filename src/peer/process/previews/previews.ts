import {
  type App,
  type AppPlan,
  addressesIn,
  appsMax,
  isDataSet,
  keptReleasesOf,
  newApp,
  partsOfDataName,
  removalOf,
} from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { previewDomainsMax } from '../core/limits.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { storesWithKeys } from '../records/index.ts';

/** The permission to delete an application with its data. Backups omit it, so that no restore can bring it back. */
export interface Preview {
  /** In milliseconds since 1970. */
  readonly expiresMs: number;
  /** Its certificates go with it. */
  readonly domains: readonly string[];
  /** Its releases are gone, and its data is being deleted. */
  readonly isEnding?: true;
}

/** The options of a deployment that make an application a preview or a copy. */
export interface PreviewRequest {
  /** It expires this long from now. Missing: as before. */
  readonly lifeMs?: number | undefined;
  /** The application whose backups it gets before its first start. */
  readonly dataFrom?: string | undefined;
  /** Its jobs are no longer held. */
  readonly runsJobs?: boolean | undefined;
}

const { apps, data, previews } = systemRecords;

/** Marks applications as previews and as copies. PREVIEW-1: only one that has never had a release or data becomes either. */
export class Previews {
  readonly #root: Root;

  constructor(root: Root) {
    this.#root = root;
  }

  /** Called before a deployment, so that a preview expires also if that fails. */
  async mark(name: string, plan: AppPlan, request: PreviewRequest): Promise<Result<unknown, string>> {
    const isRequested = request.lifeMs !== undefined || request.dataFrom !== undefined;
    if (isRequested && !(await reachesLevel(this.#root, levelFor.previews)))
      return failure('--expires and --data-from need the current version on all peers. Upgrade them first');

    if (request.dataFrom !== undefined && !(await reachesLevel(this.#root, levelFor.safeDefaults)))
      return failure('only the current version keeps a copy private. Upgrade all peers first');

    const stores = isRequested ? await storesWithKeys(this.#root, name) : success([]);
    if (!stores.ok) return stores;

    const done = await this.#root.records.transact(async (tx) => {
      const [known, marked] = await Promise.all([tx.get(apps.at(name)), tx.get(previews.at(name))]);
      if (marked?.isEnding) return failure(`the preview ${name} is being removed. Try again in a minute`);
      if (!isRequested && known?.expiresMs === undefined && !request.runsJobs) return success(undefined);

      // A restore may have put another application in the place of the preview.
      const preview = known !== undefined && known.expiresMs === undefined ? undefined : marked;
      const app = known ?? newApp(name);
      const isUsed = keptReleasesOf(app).length > 0 || stores.value.length > 0 || (await hasData(tx, name));
      const problem = await problemOf(tx, { app, preview, isUsed, isNew: known === undefined }, request);
      if (problem !== undefined) return failure(problem);

      const next = nextPreview(preview, plan, request);
      if (next !== undefined) tx.put(previews.at(name), next);
      tx.put(apps.at(name), { ...withCopy(app, request), expiresMs: next?.expiresMs });
      return success(undefined);
    });

    return done.ok ? done.value : done;
  }
}

interface Situation {
  readonly app: App;
  readonly preview: Preview | undefined;
  /** It has a release or data, also that of a removed application of its name. */
  readonly isUsed: boolean;
  readonly isNew: boolean;
}

async function problemOf(
  tx: RecordTransaction,
  { app, preview, isUsed, isNew }: Situation,
  { lifeMs, dataFrom }: PreviewRequest,
): Promise<string | undefined> {
  const { name } = app;
  if (isNew && (await tx.list(apps)).size >= appsMax) return `a system has at most ${appsMax} applications`;
  if (removalOf(app) !== undefined && isUsed && (lifeMs ?? dataFrom) !== undefined)
    return `${name} is a removed application that can be brought back. Choose another name, or delete its data and run: selfman apps remove ${name} --forget`;
  if (lifeMs !== undefined && preview === undefined && isUsed)
    return `${name} or its data exists, and is no preview. --expires would delete that data: choose another name`;

  if (dataFrom === undefined || dataFrom === app.dataFrom) return undefined;
  if (dataFrom === name) return '--data-from needs another application. Add --env NAME';
  if (isUsed) return `${name} has data of its own already. Remove that first, or leave out --data-from`;

  const source = await tx.get(apps.at(dataFrom));
  if (source === undefined || source.live === 0) return `there is no application ${dataFrom} to take data from`;
  return source.expiresMs === undefined ? undefined : `${dataFrom} is a preview, and has no backups`;
}

async function hasData(tx: RecordTransaction, app: string): Promise<boolean> {
  const sets = [...(await tx.list(data)).values()].filter(isDataSet);

  return sets.some(({ name }) => partsOfDataName(name).app === app);
}

function nextPreview(known: Preview | undefined, plan: AppPlan, { lifeMs }: PreviewRequest): Preview | undefined {
  const expiresMs = lifeMs === undefined ? known?.expiresMs : Date.now() + lifeMs;
  const domains = new Set([...(known?.domains ?? []), ...addressesIn(plan).map(({ domain }) => domain)]);

  return expiresMs === undefined ? undefined : { expiresMs, domains: [...domains].slice(-previewDomainsMax) };
}

function withCopy(app: App, { dataFrom, runsJobs }: PreviewRequest): App {
  const isNewCopy = dataFrom !== undefined && app.dataFrom === undefined;
  const copy: App = isNewCopy ? { ...app, dataFrom, awaitsData: true, areJobsHeld: true } : app;

  return runsJobs ? { ...copy, areJobsHeld: undefined } : copy;
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    previews: Preview;
  }
}
