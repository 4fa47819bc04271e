import { h, type JSX } from 'preact';
import type { PrefixesReport } from '../../../management/httpApi/index.ts';
import { link } from '../parts/layout.ts';
import { pathWith, useJson } from '../parts/requests.ts';
import { linkWith } from '../parts/route.ts';
import { escaped, keyText } from './byteText.ts';

/** Links to the prefix above and to those below, like folders. A user with few keys may get none. */
export function PrefixLinks({
  prefix,
  hasAllKeys,
}: {
  readonly prefix: string;
  readonly hasAllKeys: boolean;
}): JSX.Element {
  const { value } = useJson<PrefixesReport>(
    hasAllKeys || prefix !== '' ? pathWith('prefixes', { prefix: escaped(prefix) }) : undefined,
  );
  const itemOf = (to: string, text: string): JSX.Element =>
    h('li', {}, link(linkWith({ prefix: keyText(to) || undefined }), text));
  return h(
    'ul',
    { class: 'plain prefixes', 'aria-label': 'Prefixes' },
    prefix !== '' && itemOf(prefix.replace(/[^:/]*[:/]?$/, ''), 'Up'),
    value?.prefixes.map((one) => itemOf(one, keyText(one.slice(prefix.length)))),
    value?.hasMore && value.prefixes.length > 0 && h('li', {}, '…'),
  );
}
