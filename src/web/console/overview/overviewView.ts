import { h, type JSX } from 'preact';
import { OperationsCard } from '../apps/operationsCard.ts';
import { decisionList, useDecisions } from '../parts/decisions.ts';
import { findingsCard } from '../parts/findings.ts';
import { card, link, stack, whenLoaded } from '../parts/layout.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';
import { appsCard } from './appsCard.ts';
import { HistoryCard } from './historyCard.ts';
import { chartedPeers, peerCharts } from './peerCharts.ts';
import { systemPicture } from './systemPicture.ts';

const charts = peerCharts.slice(0, 3);
const listed = 5;

export function OverviewView({ overview, login, query }: ViewProps): JSX.Element {
  const decisions = useDecisions(login);
  return stack(
    appsCard(overview.apps ?? []),
    findingsCard(overview.findings),
    h(OperationsCard, { login }),
    systemPicture(overview),
    h(HistoryCard, {
      title: 'Load and latency',
      charts,
      peers: chartedPeers(overview),
      decisions: decisions.value ?? [],
      query,
    }),
    card(
      'Last actions of the loops',
      link(linkTo('loops'), 'All actions'),
      whenLoaded(decisions, (all) => decisionList(all.slice(0, listed))),
    ),
  );
}
