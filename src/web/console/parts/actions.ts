import type { JSX } from 'preact';
import { ask, type Question } from './dialog.ts';
import { button } from './layout.ts';
import { notice } from './notice.ts';
import { changes } from './requests.ts';

/** Runs a change and shows its outcome, which is a sentence. It has none if the user has declined on the way. */
export async function perform(change: () => Promise<string | undefined>): Promise<void> {
  notice.set(undefined);
  try {
    const text = await change();
    notice.set(text === undefined ? undefined : { severity: 'good', text: text.trim() });
  } catch (error) {
    notice.set({ severity: 'bad', text: (error as Error).message });
  }
  changes.set(changes.value + 1);
}

/** A button that asks before it runs a change with the values of the dialog. */
export function action(
  text: string,
  question: Question,
  change: (values: readonly string[]) => Promise<string | undefined>,
): JSX.Element {
  const onClick = async (): Promise<void> => {
    const values = await ask(question);
    if (values !== undefined) await perform(() => change(values));
  };
  return button(text, onClick, `${text}: ${question.title}`);
}

/** Asks for values and runs a change with them. If that fails, the dialog opens again with the reason and those values. */
export async function askUntilDone(
  first: Question,
  change: (values: readonly string[]) => Promise<string>,
): Promise<void> {
  for (let question = first; ;) {
    const values = await ask(question);
    if (values === undefined) return;

    notice.set(undefined);
    try {
      return notice.set({ severity: 'good', text: await change(values) });
    } catch (error) {
      notice.set(undefined);

      const fields = (first.fields ?? []).map((field, i) => ({ ...field, value: values[i] ?? '' }));
      question = { ...first, fields, problem: (error as Error).message };
    } finally {
      changes.set(changes.value + 1);
    }
  }
}
