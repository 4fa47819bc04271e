import type { JSX } from 'preact';
import type { LoginReport } from '../../../management/httpApi/index.ts';
import { ask, type Question } from './dialog.ts';
import { button } from './layout.ts';
import { notice } from './notice.ts';
import { changes, Refusal, request } from './requests.ts';

/** It stays in memory only, so a reload asks for it again. */
let deployKey = '';

/** Runs a change and shows its outcome, which is a sentence. */
export async function perform(change: () => Promise<string>): Promise<void> {
  notice.set(undefined);
  try {
    notice.set({ severity: 'good', text: (await change()).trim() });
  } catch (error) {
    notice.set({ severity: 'bad', text: (error as Error).message });
  }
  changes.set(changes.value + 1);
}

/** A button that asks before it runs a change with the values of the dialog. */
export function action(
  text: string,
  question: Question,
  change: (values: readonly string[]) => Promise<string>,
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
      const fields = (first.fields ?? []).map((field, i) => ({ ...field, value: values[i] ?? '' }));
      question = { ...first, fields, problem: (error as Error).message };
    } finally {
      changes.set(changes.value + 1);
    }
  }
}

/** Sends an operation that needs the deploy key in a system without passwords, and asks for that key if necessary. */
export async function withDeployKey({ isSecured }: LoginReport, method: string, path: string): Promise<Response> {
  for (;;) {
    try {
      return await request(path, { method, headers: { 'x-deploy-key': deployKey, prefer: 'wait=0' } });
    } catch (error) {
      if (isSecured || !(error instanceof Refusal) || error.status !== 403) throw error;
    }
    const [key] =
      (await ask({
        title: deployKey === '' ? 'This change needs the deploy key' : 'That is not the deploy key',
        text: 'Paste the content of deploy.key from the folder of a peer. Or open the console with selfman console, which adds the key.',
        fields: [{ label: 'Deploy key', kind: 'secret' }],
        verb: 'Continue',
      })) ?? [];
    if (key === undefined) throw new Error('Nothing was changed.');
    deployKey = encodeURI(key.trim());
  }
}
