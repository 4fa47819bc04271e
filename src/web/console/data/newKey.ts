import type { JSX } from 'preact';
import { perform } from '../parts/actions.ts';
import { ask } from '../parts/dialog.ts';
import { button } from '../parts/layout.ts';
import { navigateWith } from '../parts/route.ts';
import { bytesOfText, keyText, unescaped } from './byteText.ts';
import { collectionTypes } from './collectionTypes.ts';
import { runCommands } from './commands.ts';
import { inputFields } from './keyDetails.ts';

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
    const values = await ask({
      title: `New ${type} ${name}`,
      verb: 'Create',
      fields: inputFields(collection?.inputs ?? ['Value']),
    });
    if (values === undefined) return;

    const key = unescaped(name);
    const bytes = values.map(bytesOfText);
    await perform(async () => {
      const [existing] = await runCommands(database, ['EXISTS', key]);
      const [reply] =
        existing === '0'
          ? await runCommands(database, collection?.add(key, bytes) ?? ['SET', key, ...bytes, 'NX'])
          : [null];
      if (reply === null) throw new Error(`The key ${name} exists already. Nothing was changed.`);

      navigateWith({ key: keyText(key) });
      return 'The key is created.';
    });
  });
}
