import { h, type JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useStream } from '../parts/events.ts';
import { card, link, note, table } from '../parts/layout.ts';
import { pathWith } from '../parts/requests.ts';
import { linkWith } from '../parts/route.ts';
import { bytesOfText, escaped, keyText, shown } from './byteText.ts';

const listedMax = 20;
const previewLength = 200;
/** The feed stops after this many changes, so that a forgotten page does not load its peer. */
const changesMax = 10_000;
const renderMs = 250;

/** An event of `/watch`. Binary keys and values are in base64. */
type ChangeEvent = { readonly kind: string } & Readonly<Partial<Record<'key' | 'key64' | 'value' | 'value64', string>>>;

interface Change {
  readonly time: string;
  readonly kind: string;
  readonly key: string | undefined;
  readonly preview: string;
}

/** The last changes of the keys with a prefix, the newest first. */
export function ChangeFeed({ prefix }: { readonly prefix: string }): JSX.Element {
  const feed = useRef({ changes: [] as readonly Change[], total: 0 }).current;
  const [total, setTotal] = useState(0);
  const [state, setState] = useState('Connecting …');
  const isOver = total >= changesMax;

  useStream<ChangeEvent>(isOver ? undefined : pathWith('watch', { prefix: escaped(prefix) }), {
    onOpen: () => setState('Watching.'),
    onProblem: () => setState('Cannot watch: the peer does not answer, or you may not read all keys with this prefix.'),
    onMessage: (event) => {
      feed.changes = [changeOf(event), ...feed.changes.slice(0, listedMax - 1)];
      feed.total++;
    },
  });

  useEffect(() => {
    const timer = setInterval(() => setTotal(feed.total), renderMs);
    return () => clearInterval(timer);
  }, []);

  const rows = table(
    'Changes',
    ['Time', 'Change', 'Key', 'Value'],
    feed.changes,
    ({ time, kind, key, preview }) => [
      ...[time, kind],
      h('span', { class: 'text value' }, key && link(linkWith({ key }), key)),
      h('span', { class: 'text value' }, preview),
    ],
    'No changes yet.',
  );
  return card('Changes', note(isOver ? `Stopped after ${changesMax.toLocaleString('en')} changes.` : state), rows);
}

function changeOf({ kind, key, key64, value, value64 }: ChangeEvent): Change {
  const keyBytes = key64 === undefined ? key && bytesOfText(key) : atob(key64);
  const bytes =
    value64 === undefined ? bytesOfText((value ?? '').slice(0, previewLength)) : atob(value64.slice(0, previewLength));
  const isCut = (value ?? value64 ?? '').length > previewLength;
  return {
    time: new Date().toLocaleTimeString(),
    kind,
    key: keyBytes && keyText(keyBytes),
    preview: shown(bytes) + (isCut ? ' …' : ''),
  };
}
