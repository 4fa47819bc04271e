import { h, type JSX } from 'preact';
import type { CallableInstanceReport, CallableTypeReport } from '../../../management/httpApi/index.ts';
import { card, link, table, toned, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';

const refreshMs = 5_000;
const titles = ['Type', 'Instance', 'Version', 'Ranges', 'Load', 'Awake', 'State'];

export function callablesPath(app: string): string {
  return `apps/${encodeURIComponent(app)}/callables`;
}

/** The types of callable components of an application, with a row for each instance. */
export function CallableTypes({ app }: { readonly app: string }): JSX.Element | null {
  const types = useJson<readonly CallableTypeReport[]>(callablesPath(app), refreshMs);
  if (!types.value?.length) return null;

  const rows = types.value.flatMap(({ type, instances }) => {
    const cells =
      instances.length > 0 ? instances.map(cellsOf) : [['none', '', '', '', '', toned('warn', 'not served')]];
    return cells.map((rest) => [link(linkTo('apps', { app, type }), type), ...rest]);
  });

  const content = whenLoaded(types, () => table('Types', titles, rows, (row) => row));
  return card('Callable components', undefined, content);
}

function cellsOf({
  instance,
  version,
  ranges,
  load,
  awake,
  isLeaving,
  problem,
}: CallableInstanceReport): (string | JSX.Element)[] {
  const counts = [ranges, load, awake].map((count) => count.toLocaleString('en'));
  const state = toned(problem || isLeaving ? 'warn' : 'good', problem || (isLeaving ? 'stops' : 'serves'));
  return [instance, version, ...counts, h('span', { class: 'text' }, state)];
}
