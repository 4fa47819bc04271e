import { h, type JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { useStream } from '../parts/events.ts';
import { card, note, select, whenLoaded } from '../parts/layout.ts';
import { OutputBox } from '../parts/outputBox.ts';
import { type Loaded, pathWith } from '../parts/requests.ts';
import { navigateWith } from '../parts/route.ts';
import type { TabProps } from './appPage.ts';

const linesMax = 2_000;
const accessLog = 'requests';

/** The log of an application on all peers, or that of one part. */
export function LogsTab({ app, login, query }: TabProps): JSX.Element {
  const part = query['log'] || undefined;
  const [filter, setFilter] = useState('');
  const [search, setSearch] = useState<string>();
  const log = useLines(login.mayOperate ? tailPath(app.name, part, search) : undefined);
  if (!login.mayOperate) return card('Logs', undefined, note('Logs need the role operate.'));

  const onInput = (event: Event): void => {
    const { value } = event.target as HTMLInputElement;
    setFilter(value);
    if (search !== undefined && !value.includes(search)) setSearch(undefined);
  };
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Enter') setSearch(filter || undefined);
  };

  const hint =
    search === undefined
      ? 'Press Enter in the filter to search older lines too.'
      : 'selfman logs --grep searches further back.';
  const linesBox = (lines: readonly string[]): JSX.Element => {
    const shown = lines.filter((line) => line.toLowerCase().includes(filter.toLowerCase()));

    return h(OutputBox, { label: 'Log', text: shown.join('\n') || 'No lines.', isTall: true });
  };

  const tools = [
    select('Part', part ?? '', partsOf(app, part), (value) => navigateWith({ log: value || undefined })),
    h('input', {
      type: 'search',
      'aria-label': 'Filter lines',
      placeholder: 'Filter',
      value: filter,
      onInput,
      onKeyDown,
    }),
  ];
  return card('Logs', tools, whenLoaded(log, linesBox), note(`Times are in UTC. ${hint}`));
}

/** `selected` may be an instance or a run. */
function partsOf(
  { services, jobs }: TabProps['app'],
  selected: string | undefined,
): readonly (readonly [string, string])[] {
  const names = [...services.filter(({ kind }) => kind === 'program'), ...jobs].map(({ name }) => name);
  const all = new Set(selected === undefined || selected === accessLog ? names : [...names, selected]);

  return [['', 'All output'], ...[...all].map((name) => [name, name] as const), [accessLog, 'Access log']];
}

export function tailPath(app: string, part: string | undefined, grep?: string): string {
  return pathWith(`apps/${app}/tail`, { part, grep });
}

/** Returns the last lines of a stream. Another path begins anew. */
export function useLines(path: string | undefined): Loaded<readonly string[]> {
  const [log, setLog] = useState<Loaded<readonly string[]>>({});
  const state = useRef({ total: 0 }).current;

  useStream<{ readonly total: number; readonly lines: readonly string[] }>(path, {
    isPolled: true,
    onOpen: () => {
      state.total = 0;
      setLog({});
    },
    onProblem: (problem) => setLog((last) => ({ ...last, problem })),
    onMessage: ({ total, lines }) => {
      const skipped = state.total === 0 ? 0 : total - state.total - lines.length;
      const gap = skipped > 0 ? [`… ${skipped} lines were skipped. selfman logs shows all.`] : [];
      state.total = total;
      setLog(({ value = [] }) => ({ value: [...value, ...gap, ...lines].slice(-linesMax) }));
    },
  });

  return log;
}
