import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { localApp } from '../../../management/httpApi/index.ts';
import { type Address, nameLengthMax, namePattern } from '../../../sdk/appSdk/core/index.ts';

/** The source and the target of a restore. Without `--as` they are equal. */
export interface RestoreRequest {
  readonly store: string;
  readonly atMs: number;
  readonly target: { readonly store: string } | { readonly from: Address; readonly to: Address };
}

interface RestoreQuery {
  readonly store: string;
  readonly at: string;
  readonly component: string | undefined;
  readonly as: string | undefined;
}

const storePattern = /^[a-z0-9][\w-]{0,63}\.[A-Za-z0-9][\w.-]{0,63}$/;
const timePattern = /^\d{4}-\d\d-\d\dT[\d:.]+Z$/;

/** The failure is a sentence. */
export function parseRestoreRequest({ store, at, component, as }: RestoreQuery): Result<RestoreRequest, string> {
  const atMs = timePattern.test(at) ? Date.parse(at) : Number.NaN;
  if (Number.isNaN(atMs)) return failure('Invalid time. Use one in UTC, such as 2026-12-22T13:00:00Z.');

  const stores = component === undefined && as !== undefined ? [store, as] : [store];
  const invalid = stores.find((name) => name !== localApp && !storePattern.test(name));
  if (invalid !== undefined)
    return failure(`Invalid store: ${invalid}. Use APP.SERVICE, or ${localApp} for the keys of no application.`);
  if (as === (component ?? store)) return failure(`--as needs another name. To replace ${as}, leave it out.`);
  if (component === undefined) return success({ store, atMs, target: { store: as ?? store } });

  const from = addressIn(component);
  const to = addressIn(as ?? component);
  if (from === undefined || to === undefined)
    return failure(`Invalid component: ${from === undefined ? component : as}. Use TYPE/NAME.`);

  return from.type === to.type
    ? success({ store, atMs, target: { from, to } })
    : failure(`--as needs a name of the same type: ${from.type}/NAME.`);
}

/** The name is all that follows the first slash. */
function addressIn(text: string): Address | undefined {
  const slash = text.indexOf('/');
  const address = { type: text.slice(0, slash), name: text.slice(slash + 1) };

  return slash > 0 && namePattern.test(address.type) && address.name.length <= nameLengthMax ? address : undefined;
}
