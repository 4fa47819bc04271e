import { secretNameOfId } from '../../../index.ts';
import { refuse } from '../model/findings.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { locationOf, privateFileOf } from '../model/localFiles.ts';
import { at, type Setting } from '../model/setting.ts';
import { invalid, itemsOf, modeOf, textOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';
import { targetOf } from './volumeEntry.ts';
import { addText } from './volumeKeys.ts';

const declarationKeys: Keys = {
  honoured: 'file environment content external name',
  ignored: 'labels',
  refused: { 'the content comes from a file or a variable': 'driver driver_opts template_driver' },
};

/** The keys that mount single files. */
export const fileKeys: Readonly<Record<string, ReadKey>> = {
  secrets: (list, draft) => readFiles(list, '/run/secrets', draft),
  configs: (list, draft) => readFiles(list, '', draft),
};

function readFiles(list: Setting, folder: string, draft: Draft): void {
  const entries = draft.findings.each(itemsOf(list), (entry) => {
    if (entry.entries) checkKeys(entry, { honoured: 'source target mode', ignored: 'uid gid' }, draft.findings);

    const path = textOf(at(entry, 'target') ?? at(entry, 'source') ?? entry);
    return { entry, target: targetOf(entry, path.startsWith('/') ? path : `${folder}/${path}`) };
  });

  const byTarget = new Map(entries.map((one) => [one.target, one]));
  draft.findings.each([...byTarget.values()], ({ entry, target }) => addFile(entry, target, draft));
}

function addFile(entry: Setting, target: string, draft: Draft): void {
  const declared = declarationOf(entry, draft);
  const file = at(declared, 'file');
  const mode = at(entry, 'mode');
  if (file && entry.key === 'configs' && locationOf(file, draft.project).kind !== 'missing')
    draft.binds.push({ source: file, target, isReadOnly: true });
  else
    addText(draft, target, at(declared, 'content') ?? privateContentOf(declared, draft), mode ? modeOf(mode) : 0o444);
}

/** Returns the secret or config at the top level that an entry of a list names. */
export function declarationOf(entry: Setting, { model, findings }: Draft): Setting {
  const name = textOf(at(entry, 'source') ?? entry);
  const declared =
    at(model, entry.key, name) ?? refuse(entry, `${name} is not defined. Add it to the ${entry.key} at the top level.`);
  checkKeys(declared, declarationKeys, findings);

  return declared;
}

export function privateContentOf(declared: Setting, { project, variables }: Draft): Setting {
  const file = at(declared, 'file');
  if (file !== undefined) return { ...declared, text: privateFileOf(file, project, true).text, isPrivate: true };

  const name = variableOf(declared);
  const text =
    variables.get(name).text ?? refuse(declared, `${name} has no value. Set it in .env, or with selfman secrets set.`);
  return { ...declared, text, isPrivate: true };
}

/** An external secret is the variable of the same name. */
function variableOf(declared: Setting): string {
  const variable = at(declared, 'environment');
  if (variable !== undefined) return textOf(variable);
  if (at(declared, 'external') === undefined) invalid(declared, 'Add file, environment or content.');

  return secretNameOfId(at(declared, 'name')?.text ?? declared.key);
}
