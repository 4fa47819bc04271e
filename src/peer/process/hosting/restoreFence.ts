import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { restoreFenceKey } from '../../../sdk/appSdk/core/index.ts';
import { ask, type Bridge } from '../../../sdk/client/index.ts';
import { storePrefixOf } from '../../../store/records/index.ts';

/** OPS-9: makes each further write of an abandoned restore fail. Its owner may not know yet that it has ended. */
export async function removeRestoreFences(
  bridge: Bridge,
  stores: readonly string[],
): Promise<Result<undefined, string>> {
  const keys = stores.map((store) => storePrefixOf(store) + restoreFenceKey);
  const deleted = await ask(bridge, { kind: 'delete', keys });

  return deleted.ok ? success(undefined) : failure(deleted.error.message);
}
