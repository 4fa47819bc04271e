import { h, type JSX } from 'preact';
import { link, note, stack, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { linkWith } from '../parts/route.ts';
import { keyText } from './byteText.ts';
import { inDatabase } from './commands.ts';
import { usePager } from './pager.ts';
import { readKeys } from './storedKeys.ts';

interface KeyListProps {
  readonly database: string;
  readonly prefix: string;
  readonly hasAllKeys: boolean;
  readonly selected: string | undefined;
  /** How often it is read again; undefined: only after a change by this page. */
  readonly everyMs: number | undefined;
}

/** One page of the keys with a prefix, in their order. */
export function KeyList({ database, prefix, hasAllKeys, selected, everyMs }: KeyListProps): JSX.Element {
  const [cursor = '0', pager] = usePager();
  const page = useLoaded(`${cursor} ${everyMs}`, () => readKeys(inDatabase(database), prefix, cursor), everyMs);
  const itemOf = ({ key, type }: { key: string; type: string }): JSX.Element =>
    h(
      'li',
      {},
      h(
        'a',
        { href: linkWith({ key: keyText(key) }), 'aria-current': key === selected },
        h('span', { class: 'type' }, type),
        ' ',
        keyText(key) || '(empty key)',
      ),
    );
  return stack(
    whenLoaded(page, ({ keys, next }) =>
      keys.length === 0
        ? emptyNote(prefix, hasAllKeys, next === undefined && cursor === '0')
        : h('ul', { class: 'plain key-list' }, keys.map(itemOf)),
    ),
    pager(page.value?.next),
  );
}

/** `isComplete`: the page covers all keys with the prefix. */
function emptyNote(prefix: string, hasAllKeys: boolean, isComplete: boolean): JSX.Element {
  const readable = hasAllKeys ? '' : ' that you may read';
  if (!isComplete) return note(`No keys${readable} on this page. Enter their prefix.`);
  if (prefix === '') return note(`No keys${readable}.`);

  const text = `No key${readable} begins with ${keyText(prefix)}.`;
  const patternAt = prefix.search(/[*?[]/);
  if (patternAt < 0) return note(text);

  const start = keyText(prefix.slice(0, patternAt));
  const label = start === '' ? 'Show all keys' : `Show the keys that begin with ${start}`;
  return note(`${text} The search takes a prefix, not a pattern. `, link(linkWith({ prefix: start }), label));
}
