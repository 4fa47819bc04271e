import { elementOfItem, itemOfElement, type StreamItem, textOfId } from '../../../store/command/index.ts';

/** An element of a `CollectionRow`. */
export type StreamElement = Readonly<Record<'name' | 'value', Buffer>>;
type Words = (string | Buffer)[];

/** The replies to the commands of `streamCommands` when they are sent a second time. */
export const repeatedStreamWrite =
  /^(BUSYGROUP|ERR The ID specified in XADD is equal or smaller|ERR The stream has exhausted)/;

export function itemOf({ name, value }: StreamElement): StreamItem {
  return itemOfElement({ name: name.toString('latin1'), value });
}

export function elementOf(item: StreamItem): StreamElement {
  const { name, value } = elementOfItem(item);
  return { name: Buffer.from(name, 'latin1'), value: Buffer.from(value) };
}

/** The commands that write elements of a stream, after `at` earlier ones. The first elements replace the key. */
export function streamCommands(key: Buffer, at: number, elements: readonly StreamElement[]): Words[] {
  // Only a group can create a stream without using up an id.
  const creation = [
    ['DEL', key],
    ['XGROUP', 'CREATE', key, '', '0', 'MKSTREAM'],
    ['XGROUP', 'DESTROY', key, ''],
  ];
  return [...(at === 0 ? creation : []), ...elements.map((element) => commandOf(key, itemOf(element)))];
}

function commandOf(key: Buffer, item: StreamItem): Words {
  if (item.kind === 'entry') return ['XADD', key, textOfId(item.id), ...item.fields.map((field) => Buffer.from(field))];
  if (item.kind === 'header')
    return [
      'XSETID',
      key,
      textOfId(item.lastId),
      'ENTRIESADDED',
      String(item.entriesAdded),
      'MAXDELETEDID',
      textOfId(item.maxDeletedId),
    ];

  const group = Buffer.from(item.group, 'latin1');
  if (item.kind === 'group')
    return ['XGROUP', 'CREATE', key, group, textOfId(item.lastId), 'ENTRIESREAD', String(item.entriesRead ?? -1)];

  const consumer = Buffer.from(item.consumer, 'latin1');
  if (item.kind === 'consumer') return ['XGROUP', 'CREATECONSUMER', key, group, consumer];

  const options = ['TIME', String(item.deliveredMs), 'RETRYCOUNT', String(item.deliveries), 'FORCE', 'JUSTID'];
  return ['XCLAIM', key, group, consumer, '0', textOfId(item.id), ...options];
}
