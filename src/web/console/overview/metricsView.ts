import { h, type JSX } from 'preact';
import { useDecisions } from '../parts/decisions.ts';
import { select } from '../parts/layout.ts';
import { navigateWith, type ViewProps } from '../parts/route.ts';
import { HistoryCard } from './historyCard.ts';
import { chartedPeers, peerCharts } from './peerCharts.ts';

export function MetricsView({ overview, login, query }: ViewProps): JSX.Element {
  const decisions = useDecisions(login).value ?? [];
  const peer = query['peer'] ?? '';
  const options = [
    ['', 'Busiest peers'] as const,
    ...overview.peers.map(({ name }) => [name, `Peer ${name}`] as const),
  ];
  const tools = select('Peer', peer, options, (value) => navigateWith({ peer: value || undefined }));
  const peers = peer === '' ? chartedPeers(overview) : [peer];
  return h(HistoryCard, { title: 'History', charts: peerCharts, peers, decisions, query, tools });
}
