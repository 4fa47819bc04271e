import { type ComponentChildren, h, type JSX } from 'preact';
import { action } from '../parts/actions.ts';
import { count, duration, size } from '../parts/format.ts';
import { block, card, note, table, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { keyText, shown } from './byteText.ts';
import { type CollectionType, collectionTypes, type Element, textOf } from './collectionTypes.ts';
import { type Command, inDatabase, runCommands } from './commands.ts';
import { addButton, editButton, expireButton } from './editButtons.ts';
import { usePager } from './pager.ts';
import { readKey } from './storedKeys.ts';

interface KeyProps {
  readonly database: string;
  readonly name: string;
  readonly mayWrite: boolean;
  readonly everyMs: number | undefined;
}

/** The value of one key, with the buttons that change it. */
export function KeyDetails(props: KeyProps): JSX.Element {
  const { database, name, mayWrite, everyMs } = props;
  const [cursor, pager] = usePager();
  const loaded = useLoaded(`${cursor} ${everyMs}`, () => readKey(inDatabase(database), name, cursor), everyMs);
  const exists = loaded.value !== undefined && loaded.value.type !== 'none';

  return card(
    keyText(name) || '(empty key)',
    mayWrite && exists && keyButtons(props),
    whenLoaded(loaded, ({ type, ttlMs, length, bytes, elements, problem }) => {
      if (type === 'none') return note('This key does not exist.');
      const collection = collectionTypes[type];
      const expiry = ttlMs < 0 ? 'does not expire' : `expires in ${duration(ttlMs)}`;
      return [
        note(`${type}, ${collection ? count(length, 'element') : size(length)}, ${expiry}`),
        problem !== undefined
          ? h('p', { class: 'warn' }, problem)
          : collection
            ? elementTable(props, collection, elements)
            : stringValue(props, bytes, length),
      ];
    }),
    pager(loaded.value?.next),
  );
}

function keyButtons({ database, name }: KeyProps): ComponentChildren {
  return [
    expireButton(database, name),
    action('Delete', { title: `Delete ${keyText(name)}`, verb: 'Delete', text: 'This cannot be undone.' }, () =>
      change(database, ['DEL', name], 'The key is deleted.'),
    ),
  ];
}

function stringValue({ database, name, mayWrite }: KeyProps, bytes: string, length: number): ComponentChildren {
  if (length > bytes.length)
    return [block('Value', shown(bytes)), note(`Only the first ${size(bytes.length)} are shown.`)];
  const edit = editButton(database, { key: name, type: 'string', name: '' }, `Edit ${keyText(name)}`, 'Value', bytes);
  return [block('Value', shown(bytes)), mayWrite && edit];
}

function elementTable(
  { database, name, mayWrite }: KeyProps,
  type: CollectionType,
  elements: readonly Element[],
): ComponentChildren {
  const buttonsOf = (element: Element): ComponentChildren => {
    const [id, seen] = element;
    if (typeof id !== 'string') return undefined;

    const subject = `${type.columns[0]!.toLowerCase()} ${keyText(id).slice(0, 60)}`;
    const text =
      type === collectionTypes['list'] ? 'The first element with this value is removed.' : 'This cannot be undone.';
    const removal = type.remove(name, id, seen);

    return [
      type.editedAs &&
        typeof seen === 'string' &&
        editButton(database, { key: name, type: type.editedAs, name: id }, `Edit ${subject}`, type.columns[1]!, seen),
      removal &&
        action('Remove', { title: `Remove ${subject}`, verb: 'Remove', text }, () =>
          change(database, removal, 'The element is removed.'),
        ),
    ];
  };

  return [
    table('Elements', [...type.columns, ...(mayWrite ? ['Action'] : [])], elements, (element) => [
      ...element.map((word = '') => h('span', { class: 'text value' }, textOf(word))),
      ...(mayWrite ? [buttonsOf(element)] : []),
    ]),
    mayWrite && addButton(database, name, type),
  ];
}

async function change(database: string, command: Command, outcome: string): Promise<string> {
  await runCommands(database, command);
  return outcome;
}
