import { type ComponentChildren, h, type JSX } from 'preact';

interface FieldOptions {
  readonly hint?: string;
  readonly placeholder?: string;
  readonly required?: boolean;
  readonly pattern?: string;
  readonly type?: 'password' | 'number';
  /** It takes several lines, and is this high. */
  readonly rows?: number;
  readonly wrap?: 'off';
}

const verbatim = { spellcheck: false, autocomplete: 'off', autocapitalize: 'off' } as const;

/** A labelled input of a form. The browser corrects nothing in it. */
export function textField(
  label: string,
  value: string,
  onText: (text: string) => void,
  { hint, rows, type, ...attributes }: FieldOptions = {},
): JSX.Element {
  const onInput = (event: Event): void => onText((event.target as HTMLInputElement).value);
  const common = { ...verbatim, ...attributes, 'aria-label': label, 'aria-description': hint, value, onInput };
  const control =
    rows === undefined ? h('input', { ...common, type: type ?? 'text' } as object) : h('textarea', { ...common, rows });

  return h('label', {}, label, control, hint && h('small', {}, hint));
}

export function checkField(
  label: ComponentChildren,
  checked: boolean,
  onCheck: (isChecked: boolean) => void,
): JSX.Element {
  const onChange = (event: Event): void => onCheck((event.target as HTMLInputElement).checked);

  return h('label', { class: 'check' }, h('input', { type: 'checkbox', checked, onChange }), h('span', {}, label));
}

export function form(onSubmit: () => unknown, ...content: ComponentChildren[]): JSX.Element {
  const submit = (event: Event): void => {
    event.preventDefault();
    onSubmit();
  };

  return h('form', { class: 'stack', onSubmit: submit }, ...content);
}

export function submitButton(text: string, disabled = false): JSX.Element {
  return h('button', { type: 'submit', class: 'primary', disabled }, text);
}
