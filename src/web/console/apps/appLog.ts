import { h, type JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { LoginReport } from '../../../management/httpApi/index.ts';
import { useStream } from '../parts/events.ts';
import { card, link, note, whenLoaded } from '../parts/layout.ts';
import { type Loaded, pathWith } from '../parts/requests.ts';
import { linkTo } from '../parts/route.ts';

const linesMax = 2_000;

interface LogProps {
  readonly app: string;
  /** A service, a job or an instance; empty for all. */
  readonly part: string;
  readonly login: LoginReport;
}

/** The log of an application on all peers. It scrolls with new lines while its end is in view. */
export function AppLog({ app, part, login }: LogProps): JSX.Element {
  const [filter, setFilter] = useState('');
  const [search, setSearch] = useState<string>();
  const box = useRef<HTMLPreElement>(null);
  const state = useRef({ isAtEnd: true }).current;
  const path = pathWith(`apps/${encodeURIComponent(app)}/tail`, { part: part || undefined, grep: search });
  const log = useLines(login.mayOperate ? path : undefined);

  useLayoutEffect(() => {
    if (state.isAtEnd && box.current) box.current.scrollTop = box.current.scrollHeight;
  }, [log, filter]);

  const onScroll = (): void => {
    const { scrollTop, scrollHeight, clientHeight } = box.current!;
    state.isAtEnd = scrollHeight - scrollTop - clientHeight < 20;
  };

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
  const linesBox = (lines: readonly string[]): JSX.Element =>
    h(
      'pre',
      { ref: box, class: 'log', tabIndex: 0, role: 'group', 'aria-label': 'Log', onScroll },
      lines.filter((line) => line.toLowerCase().includes(filter.toLowerCase())).join('\n') || 'No lines.',
    );
  return card(
    part === 'requests' ? `Access log of ${app}` : `Log of ${app} ${part}`.trim(),
    [
      h('input', {
        type: 'search',
        'aria-label': 'Filter lines',
        placeholder: 'Filter',
        value: filter,
        onInput,
        onKeyDown,
      }),
      link(linkTo('apps', { app }), `Back to ${app}`),
    ],
    login.mayOperate
      ? [whenLoaded(log, linesBox), note(`Times are in UTC. ${hint}`)]
      : note('Logs need the role operate.'),
  );
}

/** Returns the last lines of a stream. Another path begins anew. */
function useLines(path: string | undefined): Loaded<readonly string[]> {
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
