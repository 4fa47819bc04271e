import { h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import { card, note, stack } from '../parts/layout.ts';
import { changes } from '../parts/requests.ts';
import { navigateWith, type ViewProps } from '../parts/route.ts';
import { unescaped } from './byteText.ts';
import { ChangeFeed } from './changeFeed.ts';
import { KeyDetails } from './keyDetails.ts';
import { KeyList } from './keyList.ts';
import { newKeyButton } from './newKey.ts';
import { PrefixLinks } from './prefixLinks.ts';

const liveRefreshMs = 3_000;

export function KeysView({ login, query }: ViewProps): JSX.Element {
  const [isLive, setLive] = useState(false);
  const database = /^\d+$/.test(query['db'] ?? '') ? String(Number(query['db'])) : '0';
  const prefix = unescaped(query['prefix'] ?? '');
  const selected = query['key'] === undefined ? undefined : unescaped(query['key']);
  const everyMs = isLive ? liveRefreshMs : undefined;
  const toggle = h(
    'button',
    { type: 'button', 'aria-pressed': isLive, onClick: () => setLive(!isLive) },
    'Watch changes',
  );
  const details =
    selected === undefined
      ? card('Value', undefined, note('Select a key.'))
      : h(KeyDetails, { key: `${database} ${selected}`, database, name: selected, mayWrite: login.mayWrite, everyMs });
  const feed =
    database === '0' ? h(ChangeFeed, { key: prefix, prefix }) : note('Single changes are listed only for database 0.');
  return h(
    'div',
    { class: 'split' },
    card(
      'Keys',
      [toggle, login.mayWrite && newKeyButton(database, prefix)],
      searchForm(query['prefix'] ?? '', database),
      database === '0' && h(PrefixLinks, { prefix, hasAllKeys: login.hasAllKeys }),
      h(KeyList, { key: `${database} ${prefix}`, database, prefix, hasAllKeys: login.hasAllKeys, selected, everyMs }),
    ),
    stack(details, isLive && feed),
  );
}

function searchForm(prefix: string, database: string): JSX.Element {
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    const form = new FormData(event.target as HTMLFormElement);
    const db = String(form.get('db'));
    navigateWith({ prefix: String(form.get('prefix')) || undefined, db: db === '0' ? undefined : db, key: undefined });
    changes.set(changes.value + 1);
  };
  // The fields keep what was typed, and get new defaults when a link changes the query.
  return h(
    'form',
    { class: 'search', onSubmit },
    h(
      'label',
      {},
      'Prefix',
      h('input', { key: prefix, type: 'text', name: 'prefix', defaultValue: prefix, spellcheck: false }),
    ),
    h(
      'label',
      {},
      'Database',
      h('input', { key: database, type: 'number', name: 'db', min: 0, required: true, defaultValue: database }),
    ),
    h('button', { type: 'submit' }, 'Show'),
  );
}
