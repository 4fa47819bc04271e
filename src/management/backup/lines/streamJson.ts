import { isUtf8 } from 'node:buffer';
import type { Bytes } from '../../../foundation/base/index.ts';
import { lowestId, parseId, type StreamItem, textOfId } from '../../../store/command/index.ts';
import { streamNameBytesMax } from '../../../store/state/index.ts';
import { elementOf, itemOf, type StreamElement } from './streamRow.ts';

/** Converts a JSON value to bytes. Undefined if it is invalid. */
type Decode = (value: unknown) => Buffer | undefined;

/** The items of a stream as JSON objects. `isText`: all names and fields are UTF-8. Otherwise all are in base64. */
export function jsonOfStream(elements: readonly StreamElement[]): {
  readonly isText: boolean;
  readonly items: object[];
} {
  const all = elements.map(itemOf);
  const isText = all.every((item) => wordsIn(item).every((word) => isUtf8(word)));
  return {
    isText,
    items: all.map((item) =>
      jsonOfItem(
        item,
        wordsIn(item).map((word) => Buffer.from(word).toString(isText ? 'utf8' : 'base64')),
      ),
    ),
  };
}

/** The fields of an entry, or the names of the group and the consumer. */
function wordsIn(item: StreamItem): readonly Bytes[] {
  if (item.kind === 'entry') return item.fields;
  const names = item.kind === 'header' ? [] : item.kind === 'group' ? [item.group] : [item.group, item.consumer];
  return names.map((name) => Buffer.from(name, 'latin1'));
}

function jsonOfItem(item: StreamItem, words: readonly string[]): object {
  const [group, consumer] = words;
  switch (item.kind) {
    case 'entry':
      return { id: textOfId(item.id), fields: words };
    case 'header':
      return {
        lastId: textOfId(item.lastId),
        entriesAdded: item.entriesAdded,
        maxDeletedId: textOfId(item.maxDeletedId),
      };
    case 'group':
      return { group, lastId: textOfId(item.lastId), entriesRead: item.entriesRead };
    case 'consumer':
      return { group, consumer };
    case 'pending':
      return { group, consumer, id: textOfId(item.id), deliveredMs: item.deliveredMs, deliveries: item.deliveries };
  }
}

/** The reverse of `jsonOfStream` for one object. Undefined if it is invalid. */
export function elementOfJson(json: unknown, decode: Decode): StreamElement | undefined {
  if (typeof json !== 'object' || json === null) return undefined;
  const item = draftOf(json as Record<string, unknown>, decode);
  return Object.values(item).includes(invalid) ? undefined : elementOf(item as StreamItem);
}

const invalid = Symbol('invalid');

/** An item in which each invalid field is `invalid`. */
function draftOf(json: Readonly<Record<string, unknown>>, decode: Decode): object {
  const id = (field: string) => (typeof json[field] === 'string' ? parseId(json[field]) : undefined) ?? invalid;
  const count = (field: string) =>
    Number.isSafeInteger(json[field]) && Number(json[field]) >= 0 ? json[field] : invalid;
  const name = (field: string) => {
    const bytes = decode(json[field]);
    return bytes === undefined || bytes.length > streamNameBytesMax ? invalid : bytes.toString('latin1');
  };

  if ('fields' in json) {
    const fields = Array.isArray(json['fields']) ? json['fields'].map(decode) : [];
    const isValid =
      fields.length > 0 && fields.length % 2 === 0 && !fields.includes(undefined) && id('id') !== lowestId;
    return { kind: 'entry', id: id('id'), fields: isValid ? fields : invalid };
  }

  if (!('group' in json))
    return {
      kind: 'header',
      lastId: id('lastId'),
      entriesAdded: count('entriesAdded'),
      maxDeletedId: id('maxDeletedId'),
    };

  const group = name('group');
  if (!('consumer' in json))
    return {
      kind: 'group',
      group,
      lastId: id('lastId'),
      entriesRead: 'entriesRead' in json ? count('entriesRead') : undefined,
    };

  const consumer = name('consumer');
  if (!('id' in json)) return { kind: 'consumer', group, consumer };

  return {
    kind: 'pending',
    group,
    consumer,
    id: id('id'),
    deliveredMs: count('deliveredMs'),
    deliveries: count('deliveries'),
  };
}

/** Whether the ids of entries ascend, and the other items follow in the order in which they can be written. */
export function isOrdered(elements: readonly StreamElement[]): boolean {
  return elements.every(({ name }, i) => {
    const before = elements[i - 1]?.name;
    return (
      before === undefined ||
      (itemOf(elements[i]!).kind === 'entry' ? before.compare(name) < 0 : before[0]! <= name[0]!)
    );
  });
}
