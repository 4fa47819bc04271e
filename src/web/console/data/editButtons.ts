import type { JSX } from 'preact';
import { askUntilDone } from '../parts/actions.ts';
import { ask, type Field } from '../parts/dialog.ts';
import { button } from '../parts/layout.ts';
import { notice } from '../parts/notice.ts';
import { bytesOfText, escapedText, keyText, textOfBytes, unescaped } from './byteText.ts';
import type { CollectionType, EditedValue } from './collectionTypes.ts';
import { inDatabase, runCommands } from './commands.ts';
import { ValueChanged, writeIfUnchanged } from './storedKeys.ts';

export const escapeHint = '\\xNN stands for one byte, and \\x5c for a backslash.';

export function inputFields(labels: readonly string[]): Field[] {
  return labels.map((label) => (label === 'Value' ? { label, kind: 'lines', isOptional: true } : { label }));
}

/** Binary values are edited with escapes, so that every byte survives. */
export function editButton(
  database: string,
  target: EditedValue,
  title: string,
  label: string,
  bytes: string,
): JSX.Element {
  const text = textOfBytes(bytes);
  const question = {
    title,
    verb: 'Save',
    fields: [{ ...inputFields([label])[0]!, value: text ?? escapedText(bytes) }],
    ...(text === undefined && { text: 'This value is not plain text: \\xNN stands for one byte.' }),
  };

  const onClick = (): Promise<void> => {
    let seen = bytes;
    return askUntilDone(question, async ([typed = '']) => {
      const value = text === undefined ? unescaped(typed) : bytesOfText(typed);
      await writeIfUnchanged(inDatabase(database), target, seen, value).catch((error: unknown) => {
        if (error instanceof ValueChanged) seen = error.current ?? seen;
        throw error;
      });
      return target.type === 'string' ? 'The value is saved.' : 'The element is saved.';
    });
  };
  return button('Edit', onClick, `Edit: ${title}`);
}

/** Asks before it overwrites an element. */
export function addButton(database: string, key: string, type: CollectionType): JSX.Element {
  const question = { title: `Add to ${keyText(key)}`, verb: 'Add', text: escapeHint, fields: inputFields(type.inputs) };

  const add = async (typed: readonly string[]): Promise<string> => {
    const values = typed.map(unescaped);
    const [reply] = await runCommands(database, type.add(key, values));
    if (reply !== '0') return 'The element is added.';

    const [name, value] = type.inputs.map((label) => label.toLowerCase());
    const title = `This ${name} exists already`;
    const replacement = type.replace?.(key, values);
    if (replacement === undefined || !(await ask({ title, verb: 'Replace', text: `Replace its ${value}?` })))
      throw new Error(`${title}. Nothing was changed.`);

    await runCommands(database, replacement);
    return 'The element is replaced.';
  };
  return button('Add', () => askUntilDone(question, add), `Add: ${question.title}`);
}

/** Its dialog opens with the time that is left now. */
export function expireButton(database: string, key: string): JSX.Element {
  const title = `Set the expiry of ${keyText(key)}`;

  const edit = async (): Promise<void> => {
    const ttlMs = Number((await runCommands(database, ['PTTL', key]))[0]);
    const value = ttlMs < 0 ? '' : String(Math.ceil(ttlMs / 1_000));
    const fields = [{ label: 'Seconds from now. Empty: never', isOptional: true, value }];

    await askUntilDone({ title, verb: 'Save', fields }, async ([seconds = '']) =>
      seconds === value ? 'The expiry is unchanged.' : saveExpiry(database, key, seconds),
    );
  };
  const onClick = () => edit().catch((error: Error) => notice.set({ severity: 'bad', text: error.message }));
  return button('Expire', onClick, `Expire: ${title}`);
}

async function saveExpiry(database: string, key: string, seconds: string): Promise<string> {
  if (!/^([1-9]\d*)?$/.test(seconds)) throw new Error(`Invalid number of seconds: ${seconds}. Nothing was changed.`);

  const command = seconds === '' ? ['PERSIST', key] : ['EXPIRE', key, seconds];
  const [, exists] = await runCommands(database, command, ['EXISTS', key]);
  if (exists === '0') throw new Error('This key does not exist any more.');
  return 'The expiry is saved.';
}
