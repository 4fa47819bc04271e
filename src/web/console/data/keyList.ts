import { h, type JSX } from 'preact';
import { note, stack, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { linkWith } from '../parts/route.ts';
import { keyText } from './byteText.ts';
import { inDatabase } from './commands.ts';
import { usePager } from './pager.ts';
import { readKeys } from './storedKeys.ts';

interface KeyListProps {
  readonly database: string;
  readonly prefix: string;
  readonly selected: string | undefined;
  /** How often it is read again; undefined: only after a change by this page. */
  readonly everyMs: number | undefined;
}

/** One page of the keys with a prefix, in their order. */
export function KeyList({ database, prefix, selected, everyMs }: KeyListProps): JSX.Element {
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
        ? note(
            next === undefined ? 'No keys that you may read.' : 'No keys that you may read so far. Enter their prefix.',
          )
        : h('ul', { class: 'plain key-list' }, keys.map(itemOf)),
    ),
    pager(page.value?.next),
  );
}
