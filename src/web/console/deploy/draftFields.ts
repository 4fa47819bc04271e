import { type ComponentChildren, h, type JSX } from 'preact';
import { checkField, textField } from '../parts/fields.ts';
import { code } from '../parts/layout.ts';
import type { Draft } from './draft.ts';
import { addVariableButton, variableRows } from './variableRows.ts';

const kinds = [
  ['repository', 'Git repository'],
  ['compose', 'Compose file'],
] as const;
const options = [
  ['hasPathsAsVolumes', 'Paths of the host become volumes', '--paths-as-volumes'],
  ['dropsPrivileges', 'Containers get no rights on the host', '--drop-privileges'],
  ['dropsVariables', 'Variables from an earlier .env may become empty', '--drop-variables'],
] as const;
const composeExample = "services:\n  web:\n    image: nginx:stable\n    ports: ['8080:80']";

export type OnDraft = (changes: Partial<Draft>) => void;

export function kindButtons({ kind: current }: Draft, onChange: OnDraft): JSX.Element {
  const buttons = kinds.map(([kind, text]) =>
    h('button', { type: 'button', 'aria-pressed': kind === current, onClick: () => onChange({ kind }) }, text),
  );

  return h('div', { class: 'bar', role: 'group', 'aria-label': 'Kind of source' }, buttons);
}

export function nameField({ name }: Draft, onChange: OnDraft): JSX.Element {
  return textField('Name of the application', name, (text) => onChange({ name: text.trim() }), {
    required: true,
    pattern: '[a-z][a-z0-9\\-]{0,40}',
    placeholder: 'shop',
    hint: 'Small letters, digits and dashes, a letter first.',
  });
}

export function domainsField({ domains }: Draft, onChange: OnDraft): JSX.Element {
  return textField('Domains', domains, (text) => onChange({ domains: text }), {
    placeholder: 'shop.example.org',
    hint: 'Optional. To choose a service or a port: web=shop.example.org:8080',
  });
}

export function composeField({ compose }: Draft, onChange: OnDraft): JSX.Element {
  return textField('Content of compose.yaml', compose, (text) => onChange({ compose: text }), {
    required: true,
    rows: 16,
    wrap: 'off',
    placeholder: composeExample,
    hint: `Operators can read this file later. Write $\{NAME} for a password, and set it as a variable.`,
  });
}

export function repositoryFields(draft: Draft, onChange: OnDraft): JSX.Element {
  return h(
    'div',
    { class: 'fields' },
    textField('URL of the repository', draft.url, (url) => onChange({ url }), {
      required: true,
      placeholder: 'https://git.example.org/team/shop.git',
      hint: 'With an SSH URL, the plan shows a key for the repository.',
    }),
    textField('Branch', draft.branch, (branch) => onChange({ branch }), {
      placeholder: 'the default branch',
      hint: 'Each push to it is deployed.',
    }),
    textField('Folder', draft.folder, (folder) => onChange({ folder }), { placeholder: 'the top of the repository' }),
    textField('Access token', draft.token, (token) => onChange({ token }), {
      type: 'password',
      hint: 'For a private repository, statuses and previews. Empty keeps the stored one, unless the URL changes.',
    }),
    textField('Most previews of pull requests', draft.previewsMax, (previewsMax) => onChange({ previewsMax }), {
      type: 'number',
      placeholder: '0',
      hint: 'Empty or 0 deletes the existing previews with their data.',
    }),
    Number(draft.previewsMax) > 0 &&
      textField('Variables of previews', draft.previewValues, (previewValues) => onChange({ previewValues }), {
        rows: 3,
        placeholder: 'NAME=value',
        hint: 'A preview gets no secret of this application. Empty keeps the stored lines.',
      }),
  );
}

/** A plan names these by their options of the command line. */
export function composeOptions(draft: Draft, onChange: OnDraft): JSX.Element {
  const fields = options.map(([key, text, flag]) =>
    checkField([`${text}: `, code(flag)], draft[key], (isChecked) => onChange({ [key]: isChecked })),
  );

  return h('details', {}, h('summary', {}, 'Options for Compose files'), fields);
}

export function variableFields({ variables }: Draft, onChange: OnDraft): ComponentChildren {
  const onEdits = (edits: Draft['variables']): void => onChange({ variables: edits });

  return [variableRows(variables, onEdits), h('div', {}, addVariableButton(variables, onEdits))];
}
