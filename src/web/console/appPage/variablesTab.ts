import { type ComponentChildren, h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { AppSetup, Changed, LoginReport, VariableReport } from '../../../management/httpApi/index.ts';
import { appLink } from '../apps/appFacts.ts';
import { savedText, unusedAdvice, type VariableEdit, valuesOf } from '../deploy/variableEdits.ts';
import { addVariableButton, variableRows } from '../deploy/variableRows.ts';
import { action, perform } from '../parts/actions.ts';
import { changeJson, mayDeploy, sendChange } from '../parts/changeRequests.ts';
import { form, submitButton } from '../parts/fields.ts';
import { count } from '../parts/format.ts';
import { button, card, code, link, note, prose, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { Shared, useShared } from '../parts/shared.ts';
import type { TabProps } from './appPage.ts';

const refreshMs = 5_000;
const titles = ['Name', 'Source', 'Used by', 'Action'];
const sources = {
  secret: 'secret',
  generated: 'generated secret',
  file: 'the file of the application',
  unset: 'not set',
} as const;

/** The unsaved edits by application. They outlast a look at another page, and stay in memory only. */
const drafts = new Shared<ReadonlyMap<string, readonly VariableEdit[]>>(new Map());

/** The names of the variables with their sources. No value is ever sent to the browser. */
export function VariablesTab({ app, login }: TabProps): JSX.Element {
  const setup = useJson<AppSetup>(`apps/${app.name}/setup`, refreshMs);
  const edits = useShared(drafts).get(app.name) ?? [];
  const setEdits = (next: readonly VariableEdit[]): void => drafts.set(new Map(drafts.value).set(app.name, next));
  const onEdit = (edit: VariableEdit): void => setEdits([...edits.filter(({ name }) => name !== edit.name), edit]);

  const hasUnused = mayDeploy(login) && app.release > 0 && setup.value?.variables?.some(({ isUsed }) => !isUsed);
  const rowOf = (variable: VariableReport): readonly ComponentChildren[] => [
    prose(code(variable.name)),
    prose(sourceOf(variable), variable.isPending && note(toned('warn', 'The next release gets a later change.'))),
    prose(usersOf(variable, app.releases.length > 0)),
    mayDeploy(login) && [
      editButtons(variable, onEdit),
      variable.isPending && revertButton(app.name, variable.name, login),
    ],
  ];

  return stack(
    edits.length > 0 && mayDeploy(login) && h(EditsCard, { app: app.name, edits, setEdits, login }),
    card(
      'Variables',
      mayDeploy(login) && addVariableButton(edits, setEdits),
      whenLoaded(setup, ({ variables = [] }) => table('Variables', titles, variables, rowOf)),
      hasUnused && h('p', { class: 'advice' }, `${unusedAdvice} `, link(appLink(app.name, 'source'), 'Deploy again')),
      note('Values are never shown. A Compose file reads a secret as ', code(`$\{NAME}`), '.'),
    ),
  );
}

interface EditsProps {
  readonly app: string;
  readonly edits: readonly VariableEdit[];
  readonly login: LoginReport;
  setEdits(edits: readonly VariableEdit[]): void;
}

function EditsCard({ app, edits, setEdits, login }: EditsProps): JSX.Element {
  const [isSaving, setIsSaving] = useState(false);

  const save = async (): Promise<string> => {
    const json = valuesOf(edits);
    if (Object.keys(json).length === 0) throw new Error('Enter a name and a value.');

    const changed = await changeJson<Changed>(login, 'POST', `apps/${app}/secrets`, { json });
    // The fields stay editable while the request waits for its turn.
    setEdits((drafts.value.get(app) ?? []).filter((edit) => !edits.includes(edit)));
    return savedText(app, changed);
  };
  const onSubmit = async (): Promise<void> => {
    setIsSaving(true);
    await perform(save);
    setIsSaving(false);
  };

  const footer = h(
    'div',
    { class: 'bar' },
    submitButton(`Save ${count(edits.length, 'change')}`, isSaving),
    note('They make one release. Each value arrives as you type it, so use no quotes or escapes.'),
  );
  return card('Unsaved changes', undefined, form(onSubmit, variableRows(edits, setEdits), footer));
}

function sourceOf({ source, localSource, hasSecret }: VariableReport): string {
  if (source === 'local') return `${localSource}, at the last deployment`;
  if (source === 'file' && hasSecret)
    return `${sources.file}, which ignores your secret. If its value is a default, deploy the file again under Source`;

  return sources[source];
}

function usersOf({ isUsed, users }: VariableReport, hasRelease: boolean): ComponentChildren {
  if (!hasRelease) return 'no release yet';

  return isUsed ? users.join(', ') || 'the application' : toned('warn', 'unused');
}

/** A value that the file has can be changed only there. */
function editButtons(
  { name, source, hasSecret }: VariableReport,
  onEdit: (edit: VariableEdit) => void,
): ComponentChildren {
  const verb = source === 'unset' ? 'Set' : 'Change';

  return [
    source !== 'file' && button(verb, () => onEdit({ name, value: '' }), `${verb} ${name}`),
    hasSecret && button('Remove', () => onEdit({ name, value: null }), `Remove ${name}`),
  ];
}

function revertButton(app: string, secret: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Discard the last change of ${secret}`,
    verb: 'Discard',
    text: 'The next release gets the value that the live one has.',
    command: `selfman secrets revert ${app} ${secret}`,
  };

  return action('Discard', question, async () => {
    await sendChange(login, 'POST', pathWith(`apps/${app}/revert-secret`, { secret }));
    return `The next release of ${app} gets ${secret} as the live one has it.`;
  });
}
