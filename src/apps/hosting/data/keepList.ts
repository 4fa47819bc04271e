import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { kindOf, type StoredService } from '../service/index.ts';

/**
 * Ties each list under `keep` to the files that its service has. `DATA_DIR` stays the same in any order of the list.
 * `earlier`: the services of former releases whose folders exist. The first of a name counts.
 */
export function withKeepHistory(
  services: readonly StoredService[],
  earlier: readonly StoredService[],
): Result<readonly StoredService[], string> {
  const completed: StoredService[] = [];

  for (const service of services) {
    const { name, keepList } = service;
    const before = earlier.find((one) => one.name === name && one.keep !== undefined && kindOf(one) === 'process');
    if (keepList === undefined || before?.keep === undefined) {
      completed.push(service);
      continue;
    }

    const isListed = keepList.paths.includes(before.keep);
    if (!isListed && before.keepList === undefined)
      return failure(
        `${name} would not find the files that it keeps in ${before.keep}. Add that folder to the list under keep`,
      );

    const former = before.keepList === undefined ? before.keep : before.keepList.former;
    completed.push({ ...service, keep: isListed ? before.keep : service.keep, keepList: { ...keepList, former } });
  }

  return success(completed);
}
