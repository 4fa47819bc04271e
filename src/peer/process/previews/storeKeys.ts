/** The keys of all Redis stores of an application. */
import { failure, type Key, prefixRange, type Result, success } from '../../../foundation/base/index.ts';
import { ask } from '../../../sdk/client/index.ts';
import { appStoresPrefixOf } from '../../../store/records/index.ts';
import { localStoreMsMax, namePageBytesMax, orphanPageRows } from '../core/limits.ts';
import type { Root } from '../core/root.ts';

/** Returns one page of them; none only if there are none. */
export async function storeKeysOf({ bridge }: Root, app: string): Promise<Result<readonly Key[], string>> {
  const page = { rowsMax: orphanPageRows, bytesMax: namePageBytesMax, isDown: false, withValues: false };
  const answer = await ask(bridge, { kind: 'range', ...prefixRange(appStoresPrefixOf(app)), ...page }, localStoreMsMax);
  if (!answer.ok) return failure(answer.error.message);

  return success(answer.value.kind === 'rows' ? answer.value.rows.map(({ key }) => key) : []);
}

export async function deleteStoreKeys(root: Root, app: string): Promise<Result<undefined, string>> {
  for (;;) {
    const keys = await storeKeysOf(root, app);
    if (!keys.ok) return keys;
    if (keys.value.length === 0) return success(undefined);

    const deleted = await ask(root.bridge, { kind: 'delete', keys: keys.value }, localStoreMsMax);
    if (!deleted.ok) return failure(deleted.error.message);
  }
}
