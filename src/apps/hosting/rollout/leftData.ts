import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { App, AppPlan } from '../app.ts';
import { type DataSpec, dataNameOf, dataSpecsOf, partsOfDataName, releasesWithData } from '../data/dataOrder.ts';
import { dataKindOf, keeperOf, kindOf } from '../service/index.ts';

/** A database, a folder or a Redis store, by `APP.SERVICE`. */
export interface Data {
  readonly kind: DataSpec['kind'] | 'store';
  readonly name: string;
}

/** Returns the Redis stores that an application uses, also while it is stopped. */
export function usedStoresOf(app: App): readonly string[] {
  return [...new Set(releasesWithData(app).flatMap((release) => storesIn(app.name, release)))];
}

export function storesIn(app: string, { services }: AppPlan): readonly string[] {
  return services.filter((service) => kindOf(service) === 'redis').map(({ name }) => dataNameOf(app, name));
}

/**
 * Returns a note for each database, folder or store that a plan leaves behind. Fails if the plan also begins an empty one of
 * that kind, as after a service was renamed, unless `mayLeave`. `existing`: the data that is not empty.
 */
export function checkLeftData(
  app: App,
  plan: AppPlan,
  existing: readonly Data[],
  mayLeave: boolean,
): Result<readonly string[], string> {
  const asStore = (name: string): Data => ({ kind: 'store', name });
  const sets = plan.services.flatMap((service) => {
    const kind = dataKindOf(service);
    return kind === undefined ? [] : { kind, name: dataNameOf(app.name, keeperOf(service)) };
  });

  const wanted = [...sets, ...storesIn(app.name, plan).map(asStore)];
  const used = [...dataSpecsOf(app), ...usedStoresOf(app).map(asStore)];
  const left = used.filter((data) => isAmong(data, existing) && !isAmong(data, wanted));

  for (const { kind, name } of mayLeave ? [] : left) {
    const empty = wanted.find((data) => data.kind === kind && !isAmong(data, existing) && !isAmong(data, used));
    if (empty === undefined) continue;

    const advice = `Keep the name ${partsOfDataName(name).service} for that service, or deploy with --leave-data`;
    return failure(
      `this release would leave the ${kind} ${name} behind, and start with an empty ${empty.name}. ${advice}`,
    );
  }

  return success(
    left.map(({ kind, name }) => {
      const { service } = partsOfDataName(name);
      return `This release does not use the ${kind} ${name}. It stays${kind === 'store' ? '' : ', without new backups,'} until: selfman apps delete-data ${app.name}.${service}`;
    }),
  );
}

function isAmong({ kind, name }: Data, all: readonly Data[]): boolean {
  return all.some((data) => data.kind === kind && data.name === name);
}
