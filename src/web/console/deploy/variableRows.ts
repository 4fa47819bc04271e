import { h, type JSX } from 'preact';
import { textField } from '../parts/fields.ts';
import { button } from '../parts/layout.ts';
import type { VariableEdit } from './variableEdits.ts';

const rowsMax = 8;
/** The present value is never shown, so an empty field could seem to keep it. */
const emptyAdvice = 'The variable will be empty';

/** The fields for new values. What is typed is sent as it is: nothing is quoted, escaped or expanded. */
export function variableRows(
  edits: readonly VariableEdit[],
  onChange: (edits: readonly VariableEdit[]) => void,
): readonly JSX.Element[] {
  return edits.map(({ name, value }, i) => {
    const update = (edit: VariableEdit): void => onChange(edits.with(i, edit));
    const discard = button(
      'Discard',
      () => onChange(edits.toSpliced(i, 1)),
      `Discard the change of ${name || 'a variable'}`,
    );
    if (value === null)
      return h('div', { class: 'variable' }, h('code', {}, name), h('span', {}, 'will be removed'), discard);

    const rows = Math.min(rowsMax, value.split('\n').length);
    return h(
      'div',
      { class: 'variable' },
      textField('Name', name, (text) => update({ name: text.trim(), value }), { pattern: '[A-Za-z_][A-Za-z0-9_]*' }),
      textField('Value', value, (text) => update({ name, value: text }), { rows, placeholder: emptyAdvice }),
      discard,
    );
  });
}

export function addVariableButton(
  edits: readonly VariableEdit[],
  onChange: (edits: readonly VariableEdit[]) => void,
): JSX.Element {
  return button('Add a variable', () => onChange([...edits, { name: '', value: '' }]));
}
