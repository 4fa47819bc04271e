import { h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { PolicyReport } from '../../../management/httpApi/index.ts';
import { perform } from '../parts/actions.ts';
import { ask } from '../parts/dialog.ts';
import { moment } from '../parts/format.ts';
import { block, button, card, code, note, table, whenLoaded } from '../parts/layout.ts';
import { readJson, request, useJson, useLoaded } from '../parts/requests.ts';
import type { ViewProps } from '../parts/route.ts';

export function PolicyView({ login }: ViewProps): JSX.Element {
  const policy = useJson<PolicyReport>('policy');
  const stored = useLoaded('policy', async () => (await request('policy?text')).text());
  const { version = 0, atMs = 0, by = '' } = policy.value ?? {};
  return h(
    'div',
    { class: 'split policy' },
    card(
      'Document',
      policy.value &&
        note(version === 0 ? 'No policy is set.' : `Version ${version}, set on peer ${by} at ${moment(atMs)}`),
      whenLoaded(stored, (text) =>
        login.mayOperate && login.hasAllKeys ? h(Editor, { stored: text }) : block('Policy document', text),
      ),
    ),
    card(
      'Settings at this peer',
      undefined,
      whenLoaded(policy, ({ settings }) =>
        table('Settings', ['Setting', 'Value', 'From'], settings, ({ name, value, from }) => [
          code(name),
          h('span', { class: 'text setting' }, value),
          from,
        ]),
      ),
    ),
  );
}

function Editor({ stored }: { readonly stored: string }): JSX.Element {
  const [draft, setDraft] = useState<string | undefined>(undefined);
  const [output, setOutput] = useState('');
  const text = draft ?? stored;
  const send = async (query: string): Promise<string> =>
    (await request(`policy${query}`, { method: 'PUT', body: text })).text();

  /** Shows the response or the problems of the document. Resolves with the response if it is valid. */
  const preview = async (query: string): Promise<string | undefined> => {
    try {
      const response = await send(query);
      setOutput(response);
      return response;
    } catch (error) {
      setOutput((error as Error).message);
      return undefined;
    }
  };

  const apply = async (): Promise<void> => {
    // The version is read first, so the confirmed changes list everything that the document replaces.
    const current = await readJson<PolicyReport>('policy').catch((error: Error) => setOutput(error.message));
    if (current === undefined) return;

    const diff = await preview('?check');
    if (diff === undefined) return;
    if (
      !(await ask({
        title: 'Set the policy of all peers',
        verb: 'Set policy',
        text: diff,
        command: 'selfman policy set FILE',
      }))
    )
      return;

    await perform(async () => {
      const outcome = await send(`?version=${current.version}`);
      // A kept draft would hide later changes by others, and undo them.
      setDraft(undefined);
      return outcome;
    });

    setOutput('');
  };

  const onInput = (event: Event): void => setDraft((event.target as HTMLTextAreaElement).value);
  return h(
    'div',
    { class: 'stack' },
    h('textarea', { 'aria-label': 'Policy document', rows: 22, wrap: 'off', spellcheck: false, value: text, onInput }),
    h(
      'div',
      { class: 'bar' },
      button('Show changes', () => preview('?check')),
      button('Test on the last day', () => preview('?test')),
      button('Apply', apply),
      text !== stored && button('Discard', () => setDraft(undefined)),
    ),
    h('div', { role: 'status' }, output !== '' && block('Result', output)),
  );
}
