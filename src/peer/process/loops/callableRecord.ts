import { type Result, success, textOfBytes } from '../../../foundation/base/index.ts';
import type { CallableReport } from '../../../management/httpApi/index.ts';
import {
  attributeKey,
  type Content,
  decoded,
  instanceOf,
  isEmpty,
  noContent,
  printable,
  RangeKeys,
  rangeOf,
  storedComponent,
} from '../../../sdk/appSdk/core/index.ts';
import { recordEntriesShownMax, shownStateLengthMax, shownValueLengthMax } from '../core/limits.ts';
import type { AppStores, StoredType } from './appStores.ts';
import { indentedJson, jsonLine } from './jsonText.ts';

/** Reads one callable component from the store, without waking it. The record is not trusted. */
export async function readCallable(
  stores: AppStores,
  { prefix, ringView, type }: StoredType,
  name: string,
): Promise<Result<CallableReport, string>> {
  const range = rangeOf(name);
  const found = await stores.valueAt(prefix + new RangeKeys(type, range).record(name));
  if (!found.ok) return found;

  const rows = await stores.rows(prefix + attributeKey(`${type}/@`), '');
  if (!rows.ok) return rows;

  const typeWide = rows.value.map(({ key, value }) => ({ name: key, value: textOfBytes(value) }));
  const stored = found.value && decoded(storedComponent, found.value);
  const isInvalid = found.value !== undefined && stored?.name !== name;
  const content = stored?.name === name ? stored.content : noContent;

  return success({
    range,
    owner: printable(instanceOf(ringView.ownerOf(type, range) ?? '')),
    record: isInvalid ? 'invalid' : isEmpty(content) ? 'missing' : 'stored',
    state: stateOf(content),
    timerCount: content.timers.length,
    timers: timersOf(content),
    attributes: attributesOf(content.attributes, typeWide),
  });
}

function stateOf({ saved }: Content): CallableReport['state'] {
  const form = saved?.forms[0];
  if (form === undefined) return undefined;

  const text = indentedJson(form.state, shownStateLengthMax);
  return { version: printable(form.version), text, length: form.state.length };
}

function timersOf({ timers }: Content): CallableReport['timers'] {
  return timers.slice(0, recordEntriesShownMax).map(({ handler, id, atMs, data, failures }) => ({
    handler: printable(handler),
    id: printable(id),
    atMs,
    // It is stored as a list of one argument.
    data: jsonLine(data.slice(1, -1), shownValueLengthMax),
    failures,
  }));
}

function attributesOf(own: Content['attributes'], typeWide: Content['attributes']): CallableReport['attributes'] {
  const overridden = new Set(own.map(({ name }) => name));
  const all = [...own, ...typeWide.filter(({ name }) => !overridden.has(name))];

  return all.slice(0, recordEntriesShownMax).map(({ name, value }) => ({
    name: printable(name),
    value: jsonLine(value, shownValueLengthMax),
    scope: overridden.has(name) ? 'name' : 'type',
  }));
}
