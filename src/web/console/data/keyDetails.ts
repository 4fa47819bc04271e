import { type ComponentChildren, h, type JSX } from 'preact';
import { action } from '../parts/actions.ts';
import type { Field } from '../parts/dialog.ts';
import { count, duration, size } from '../parts/format.ts';
import { block, card, note, table, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { bytesOfText, escapedText, keyText, shown, textOfBytes, unescaped } from './byteText.ts';
import { type CollectionType, collectionTypes, type Element, textOf } from './collectionTypes.ts';
import { type Command, inDatabase, runCommands } from './commands.ts';
import { usePager } from './pager.ts';
import { readKey, writeIfUnchanged } from './storedKeys.ts';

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
  const fields = [{ label: 'Seconds from now. Empty: never', isOptional: true }];
  return [
    action('Expire', { title: `Set the expiry of ${keyText(name)}`, verb: 'Save', fields }, async ([seconds = '']) => {
      if (!/^([1-9]\d*)?$/.test(seconds))
        throw new Error(`Invalid number of seconds: ${seconds}. Nothing was changed.`);
      return change(database, seconds === '' ? ['PERSIST', name] : ['EXPIRE', name, seconds], 'The expiry is saved.');
    }),
    action('Delete', { title: `Delete ${keyText(name)}`, verb: 'Delete', text: 'This cannot be undone.' }, () =>
      change(database, ['DEL', name], 'The key is deleted.'),
    ),
  ];
}

function stringValue({ database, name, mayWrite }: KeyProps, bytes: string, length: number): ComponentChildren {
  if (length > bytes.length)
    return [block('Value', shown(bytes)), note(`Only the first ${size(bytes.length)} are shown.`)];
  const edit = editButton(`Edit ${keyText(name)}`, 'Value', bytes, async (value) => {
    await writeIfUnchanged(inDatabase(database), { key: name, type: 'string', name: '' }, bytes, value);
    return 'The value is saved.';
  });
  return [block('Value', shown(bytes)), mayWrite && edit];
}

function elementTable(
  { database, name, mayWrite }: KeyProps,
  type: CollectionType,
  elements: readonly Element[],
): ComponentChildren {
  const buttonsOf = (element: Element): ComponentChildren => {
    const [id, seen] = element;
    const subject = `${type.columns[0]!.toLowerCase()} ${keyText(id).slice(0, 60)}`;
    const text =
      type === collectionTypes['list'] ? 'The first element with this value is removed.' : 'This cannot be undone.';
    const removal = type.remove(name, element);

    return [
      type.editedAs &&
        typeof seen === 'string' &&
        editButton(`Edit ${subject}`, type.columns[1]!, seen, async (value) => {
          await writeIfUnchanged(inDatabase(database), { key: name, type: type.editedAs!, name: id }, seen, value);
          return 'The element is saved.';
        }),
      removal &&
        action('Remove', { title: `Remove ${subject}`, verb: 'Remove', text }, () =>
          change(database, removal, 'The element is removed.'),
        ),
    ];
  };
  const question = { title: `Add to ${keyText(name)}`, verb: 'Add', fields: inputFields(type.inputs) };
  return [
    table('Elements', [...type.columns, ...(mayWrite ? ['Action'] : [])], elements, (element) => [
      ...element.map((word = '') => h('span', { class: 'text value' }, textOf(word))),
      ...(mayWrite ? [buttonsOf(element)] : []),
    ]),
    mayWrite &&
      action('Add', question, (values) =>
        change(database, type.add(name, values.map(bytesOfText)), 'The element is added.'),
      ),
  ];
}

export function inputFields(labels: readonly string[]): Field[] {
  return labels.map((label) => (label === 'Value' ? { label, kind: 'lines', isOptional: true } : { label }));
}

/** Binary values are edited with escapes, so that every byte survives. */
function editButton(
  title: string,
  label: string,
  bytes: string,
  save: (bytes: string) => Promise<string>,
): JSX.Element {
  const text = textOfBytes(bytes);
  const field = { ...inputFields([label])[0]!, value: text ?? escapedText(bytes) };
  const question = {
    title,
    verb: 'Save',
    fields: [field],
    ...(text === undefined && { text: 'This value is not plain text: \\xNN stands for one byte.' }),
  };
  return action('Edit', question, ([value = '']) => save(text === undefined ? unescaped(value) : bytesOfText(value)));
}

async function change(database: string, command: Command, outcome: string): Promise<string> {
  await runCommands(database, command);
  return outcome;
}
