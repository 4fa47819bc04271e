import { h, type JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { button, code, note } from './layout.ts';
import { Shared, useShared } from './shared.ts';

export interface Field {
  readonly label: string;
  readonly value?: string;
  readonly kind?: 'lines' | 'secret' | 'time';
  readonly choices?: readonly string[];
  readonly isOptional?: boolean;
}

export interface Question {
  readonly title: string;
  /** The text of the button that confirms. */
  readonly verb: string;
  readonly text?: string;
  /** The change discards something. */
  readonly isDestructive?: boolean;
  /** Why the last answer was refused. */
  readonly problem?: string;
  /** The command line that does the same. */
  readonly command?: string;
  readonly fields?: readonly Field[];
}

interface OpenQuestion extends Question {
  readonly id: number;
  resolve(values: readonly string[] | undefined): void;
}

const open = new Shared<OpenQuestion | undefined>(undefined);
let lastId = 0;

/** Opens a dialog. Resolves with the values of its fields, or with undefined if it is cancelled. */
export function ask(question: Question): Promise<readonly string[] | undefined> {
  return new Promise((resolve) => open.set({ ...question, id: ++lastId, resolve }));
}

export function Dialog(): JSX.Element | null {
  const question = useShared(open);
  return question === undefined ? null : h(Modal, { key: question.id, question });
}

function Modal({ question }: { readonly question: OpenQuestion }): JSX.Element {
  const { title, verb, text, problem, command, isDestructive, fields = [], resolve } = question;
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);

  const finish = (values?: readonly string[]): void => {
    dialog.current?.close();
    if (open.value === question) open.set(undefined);
    resolve(values);
  };

  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const controls = dialog.current!.querySelectorAll<HTMLInputElement>('input, select, textarea');
    finish([...controls].map(({ value }) => value));
  };

  return h(
    'dialog',
    { ref: dialog, 'aria-label': title, onClose: () => finish() },
    h(
      'form',
      { class: 'stack', onSubmit },
      h('h2', {}, title),
      text && h('p', { class: 'lines' }, text),
      problem && h('p', { class: 'lines bad', role: 'alert' }, problem),
      fields.map((field) => h('label', {}, field.label, controlOf(field))),
      command && note('The same as ', code(command)),
      h(
        'div',
        { class: 'bar end' },
        button('Cancel', () => finish()),
        h('button', { type: 'submit', class: isDestructive ? 'danger' : 'primary' }, verb),
      ),
    ),
  );
}

function controlOf({ value = '', kind, choices, isOptional }: Field): JSX.Element {
  if (choices !== undefined)
    return h(
      'select',
      {},
      choices.map((choice) => h('option', { selected: choice === value }, choice)),
    );
  const common = { defaultValue: value, required: !isOptional, spellcheck: false, autocomplete: 'off' };
  if (kind === 'lines') return h('textarea', { ...common, rows: 8 });
  if (kind === 'time') return h('input', { ...common, type: 'datetime-local', step: 1 });

  return kind === 'secret' ? h('input', { ...common, type: 'password' }) : h('input', { ...common, type: 'text' });
}
