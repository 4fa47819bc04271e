import { h, type JSX } from 'preact';
import { note, stack, whenLoaded } from '../parts/layout.ts';
import { useLoaded } from '../parts/requests.ts';
import { linkWith } from '../parts/route.ts';
import { keyText } from './byteText.ts';
import { runCommands } from './commands.ts';
import { usePager } from './pager.ts';

const keysPerPage = 50;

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
  const page = useLoaded(`${cursor} ${everyMs}`, () => readPage(database, prefix, cursor), everyMs);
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
    whenLoaded(page, ({ keys }) =>
      keys.length === 0 ? note('No keys that you may read.') : h('ul', { class: 'plain key-list' }, keys.map(itemOf)),
    ),
    pager(page.value?.next),
  );
}

async function readPage(database: string, prefix: string, cursor: string) {
  const pattern = `${prefix.replace(/[*?[\]\\]/g, '\\$&')}*`;
  const [reply] = await runCommands(database, ['SCAN', cursor, 'MATCH', pattern, 'COUNT', String(keysPerPage)]);
  const [next, names] = reply as [string, string[]];
  const types = names.length === 0 ? [] : await runCommands(database, ...names.map((key) => ['TYPE', key]));
  return { keys: names.map((key, i) => ({ key, type: String(types[i]) })), next: next === '0' ? undefined : next };
}
