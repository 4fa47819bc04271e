import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { App, AppPlan } from '../app.ts';
import { type DataSpec, dataNameOf, dataSpecsOf, partsOfDataName } from '../data/dataOrder.ts';
import { dataKindOf, keeperOf } from '../service/index.ts';

type Data = Pick<DataSpec, 'kind' | 'name'>;

/**
 * Returns a note for each database or folder that a plan leaves behind. Fails if the plan also begins an empty one of
 * that kind, as after a service was renamed, unless `mayLeave`. `existing`: all data of the system.
 */
export function checkLeftData(
  app: App,
  plan: AppPlan,
  existing: readonly Data[],
  mayLeave: boolean,
): Result<readonly string[], string> {
  const wanted = plan.services.flatMap((service) => {
    const kind = dataKindOf(service);
    return kind === undefined ? [] : { kind, name: dataNameOf(app.name, keeperOf(service)) };
  });
  const left = dataSpecsOf(app).filter((data) => isAmong(data, existing) && !isAmong(data, wanted));

  for (const { kind, name } of mayLeave ? [] : left) {
    const empty = wanted.find((data) => data.kind === kind && !isAmong(data, existing));
    if (empty === undefined) continue;

    const advice = `Keep the name ${partsOfDataName(name).service} for that service, or deploy with --leave-data`;
    return failure(
      `this release would leave the ${kind} ${name} behind, and start with an empty ${empty.name}. ${advice}`,
    );
  }

  return success(
    left.map(({ kind, name }) => {
      const { service } = partsOfDataName(name);
      return `This release does not use the ${kind} ${name}. It stays, without new backups, until: selfman apps delete-data ${app.name}.${service}`;
    }),
  );
}

function isAmong({ kind, name }: Data, all: readonly Data[]): boolean {
  return all.some((data) => data.kind === kind && data.name === name);
}
