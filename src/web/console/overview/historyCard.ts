import { h, type JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { type DecisionReport, type HistoryReport, historyMinutesMax } from '../../../management/httpApi/index.ts';
import { Chart } from '../parts/chart.ts';
import { decisionList, isHarmful } from '../parts/decisions.ts';
import { count, moment } from '../parts/format.ts';
import { button, card, note, select, whenLoaded } from '../parts/layout.ts';
import { pathWith, readJson, useLoaded } from '../parts/requests.ts';
import { navigateWith, type ViewProps } from '../parts/route.ts';
import { linesOf, type PeerHistory } from './historyLines.ts';
import { markGroups } from './markGroups.ts';

export type ChartSpec = readonly [metric: string, title: string, format: (value: number) => string];

interface HistoryProps {
  readonly title: string;
  readonly charts: readonly ChartSpec[];
  readonly peers: readonly string[];
  /** Shows the metrics of this application instead of those of the peers. */
  readonly app?: string;
  readonly decisions: readonly DecisionReport[];
  readonly query: ViewProps['query'];
  readonly tools?: JSX.Element;
}

const ranges = [
  ['15', '15 minutes'],
  ['60', '1 hour'],
  ['360', '6 hours'],
  ['1440', '24 hours'],
  ['10080', '7 days'],
  [String(historyMinutesMax), '31 days'],
] as const;
const markWidth = 28;
const listedMax = 50;

/** Charts of the same range of time, with a mark for each action of a loop. */
export function HistoryCard({ title, charts, peers, app, decisions, query, tools }: HistoryProps): JSX.Element {
  const minutes = Number(ranges.find(([one]) => one === query['minutes'])?.[0] ?? 60);
  const ago = Math.max(0, Math.min(historyMinutesMax - minutes, Math.round(Number(query['ago'])) || 0));
  const load = (): Promise<readonly PeerHistory[]> => readHistories(peers, { minutes, ago, app });

  // A range has some hundred values, so a long one changes rarely.
  const loaded = useLoaded(`${peers} ${minutes} ${ago} ${app}`, load, Math.max(10_000, minutes * 200));
  const shift = (by: number): void => navigateWith({ ago: ago + by > 0 ? String(ago + by) : undefined });
  const controls = [
    tools,
    select('Range of time', String(minutes), ranges, (value) => navigateWith({ minutes: value })),
    button('Earlier', () => shift(minutes / 2)),
    ago > 0 && [button('Later', () => shift(-minutes / 2)), button('Now', () => shift(-ago))],
  ];

  return card(
    title,
    controls,
    whenLoaded(loaded, (histories) => {
      const missing = peers.filter((peer) => !histories.some((one) => one.peer === peer));
      return [
        h(Charts, { charts, histories, decisions }),
        missing.length > 0 && note(`No history from ${missing.join(', ')}.`),
      ];
    }),
  );
}

/** Fails only if no peer answers. */
async function readHistories(
  peers: readonly string[],
  query: Parameters<typeof pathWith>[1],
): Promise<readonly PeerHistory[]> {
  const reads = peers.map(async (peer) => ({
    peer,
    ...(await readJson<HistoryReport>(pathWith('history', { ...query, peer }))),
  }));
  const results = await Promise.allSettled(reads);
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  return found.length > 0 ? found : Promise.all(reads);
}

function Charts({
  charts,
  histories,
  decisions,
}: Pick<HistoryProps, 'charts' | 'decisions'> & { readonly histories: readonly PeerHistory[] }): JSX.Element {
  const [selected, setSelected] = useState<readonly number[]>([]);
  const lines = useMemo(() => charts.map(([metric]) => linesOf(histories, metric)), [charts, histories]);
  if (histories.length === 0) return note('Nothing was measured yet.');

  const { fromMs, stepMs } = histories[0]!;
  const spanMs = (lines[0]![0]!.values.length - 1) * stepMs;
  // The last step has only begun, and the next report may be some seconds away.
  const shown = decisions.filter(({ atMs }) => atMs >= fromMs && atMs < fromMs + spanMs + 3 * stepMs);

  const markOf = (group: readonly DecisionReport[]): JSX.Element => {
    const { atMs, number } = group[0]!;
    const isSelected = selected.includes(number);
    const attributes = {
      class: group.some(isHarmful) ? 'bad' : '',
      style: { left: `${100 * Math.min(1, (atMs - fromMs) / spanMs)}%` },
      'aria-label': `${count(group.length, 'action')} at ${moment(atMs)}`,
      'aria-pressed': isSelected,
      onClick: () => setSelected(isSelected ? [] : group.map((one) => one.number)),
    };
    return h('button', { type: 'button', ...attributes }, group.length > 99 ? '99+' : group.length);
  };

  const marksIn = (width: number): JSX.Element =>
    h('div', { class: 'marks' }, width > 0 && markGroups(shown, (spanMs * markWidth) / width).map(markOf));
  const marks = markGroups(shown, spanMs / 40).map(([first]) => first!.atMs);
  const [first, ...others] = charts.map(([, title, format], i) =>
    h(Chart, { title, format, fromMs, stepMs, marks, lines: lines[i]!, ...(i === 0 && { above: marksIn }) }),
  );
  const reasons = decisions.filter(({ number }) => selected.includes(number)).slice(0, listedMax);
  return h(
    'div',
    { class: 'charts' },
    h(
      'div',
      { class: 'wide' },
      first,
      h('div', { class: 'reasons', role: 'status' }, reasons.length > 0 && decisionList(reasons)),
    ),
    others,
  );
}
