import type { JSX } from 'preact';
import { askUntilDone } from '../parts/actions.ts';
import { ask } from '../parts/dialog.ts';
import { button } from '../parts/layout.ts';
import { navigateWith } from '../parts/route.ts';
import { keyText, unescaped } from './byteText.ts';
import { collectionTypes } from './collectionTypes.ts';
import { runCommands } from './commands.ts';
import { escapeHint, inputFields } from './editButtons.ts';

/** Asks for the name and the type of a key, and then for its first value. */
export function newKeyButton(database: string, prefix: string): JSX.Element {
  return button('New key', async () => {
    const fields = [
      { label: 'Key', value: keyText(prefix) },
      { label: 'Type', choices: ['string', ...Object.keys(collectionTypes)] },
    ];
    const [name, type = ''] = (await ask({ title: 'New key', verb: 'Continue', fields })) ?? [];
    if (name === undefined) return;

    const collection = collectionTypes[type];
    const key = unescaped(name);
    const inputs = inputFields(collection?.inputs ?? ['Value']);
    const question = { title: `New ${type} ${name}`, verb: 'Create', text: escapeHint, fields: inputs };

    await askUntilDone(question, async (values) => {
      const bytes = values.map(unescaped);
      const [existing] = await runCommands(database, ['EXISTS', key]);
      const [reply] =
        existing === '0'
          ? await runCommands(database, collection?.add(key, bytes) ?? ['SET', key, ...bytes, 'NX'])
          : [null];
      if (reply === null || reply === '0') throw new Error(`The key ${name} exists already. Nothing was changed.`);

      navigateWith({ key: keyText(key) });
      return 'The key is created.';
    });
  });
}
