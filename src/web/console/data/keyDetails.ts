import { type ComponentChildren, h, type JSX } from 'preact';
import { action } from '../parts/actions.ts';
import type { Field } from '../parts/dialog.ts';
import { count, size } from '../parts/format.ts';
import { block, card, note, table, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { bytesOfText, escaped, keyText, shown, textOfBytes, unescaped } from './byteText.ts';
import { type CollectionType, collectionTypes, type Element } from './collectionTypes.ts';
import { type Command, runCommands } from './commands.ts';
import { usePager } from './pager.ts';

/** Longer strings are shown in part, and cannot be edited. Elements are cut in the table only. */
const stringBytesMax = 256 * 1024;
const cellLengthMax = 1_000;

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
  const loaded = useLoaded(`${cursor} ${everyMs}`, () => readKey(database, name, cursor), everyMs);
  const exists = loaded.value !== undefined && loaded.value.type !== 'none';
  return card(
    keyText(name) || '(empty key)',
    mayWrite && exists && keyButtons(props),
    whenLoaded(loaded, ({ type, ttlMs, length, text, elements }) => {
      if (type === 'none') return note('This key does not exist.');
      const collection = collectionTypes[type];
      const expiry = ttlMs < 0 ? 'does not expire' : `expires in ${count(Math.ceil(ttlMs / 1_000), 'second')}`;
      return [
        note(`${type}, ${collection ? count(length, 'element') : size(length)}, ${expiry}`),
        collection ? elementTable(props, collection, elements) : stringValue(props, text, length),
      ];
    }),
    pager(loaded.value?.next),
  );
}

async function readKey(database: string, key: string, cursor: string | undefined) {
  const [type, ttl] = await runCommands(database, ['TYPE', key], ['PTTL', key]);
  const empty = { type: String(type), ttlMs: Number(ttl), text: '', elements: [], next: undefined };
  const collection = collectionTypes[empty.type];
  if (collection === undefined) {
    const [length, text] = await runCommands(
      database,
      ['STRLEN', key],
      ['GETRANGE', key, '0', String(stringBytesMax - 1)],
    );
    return { ...empty, length: Number(length), text: String(text) };
  }
  const at = cursor ?? collection.first;
  const [length, page] = await runCommands(database, [collection.length, key], collection.read(key, at));
  return { ...empty, length: Number(length), ...collection.parse(page!, at) };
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
  const edit = editButton(`Edit ${keyText(name)}`, 'Value', bytes, (value) =>
    change(database, ['SET', name, value, 'KEEPTTL'], 'The value is saved.'),
  );
  return [block('Value', shown(bytes)), mayWrite && edit];
}

function elementTable(
  { database, name, mayWrite }: KeyProps,
  type: CollectionType,
  elements: readonly Element[],
): ComponentChildren {
  const cut = (bytes: string): string => {
    const text = shown(bytes);
    return text.length > cellLengthMax ? `${text.slice(0, cellLengthMax)} …` : text;
  };
  const buttonsOf = (element: Element): ComponentChildren => {
    const subject = `${type.columns[0]!.toLowerCase()} ${keyText(element[0]!).slice(0, 60)}`;
    const text =
      type === collectionTypes['list'] ? 'The first element with this value is removed.' : 'This cannot be undone.';
    return [
      type.edit &&
        editButton(`Edit ${subject}`, type.columns[1]!, element[1]!, (value) =>
          change(database, type.edit!(name, element, value), 'The element is saved.'),
        ),
      action('Remove', { title: `Remove ${subject}`, verb: 'Remove', text }, () =>
        change(database, type.remove(name, element), 'The element is removed.'),
      ),
    ];
  };
  const question = { title: `Add to ${keyText(name)}`, verb: 'Add', fields: inputFields(type.inputs) };
  return [
    table('Elements', [...type.columns, ...(mayWrite ? ['Action'] : [])], elements, (element) => [
      ...element.map((bytes) => h('span', { class: 'text value' }, cut(bytes))),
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
  const field = { ...inputFields([label])[0]!, value: text ?? escaped(bytes) };
  const question = {
    title,
    verb: 'Save',
    fields: [field],
    ...(text === undefined && { text: 'This value is binary: \\xNN stands for one byte.' }),
  };
  return action('Edit', question, ([value = '']) => save(text === undefined ? unescaped(value) : bytesOfText(value)));
}

async function change(database: string, command: Command, outcome: string): Promise<string> {
  await runCommands(database, command);
  return outcome;
}
