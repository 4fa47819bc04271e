import { type ComponentChildren, h, type JSX } from 'preact';
import {
  type NetworkProblem,
  type NetworkReport,
  type PairReport,
  pathTextOf,
  roundTripTextOf,
  type Severity,
} from '../../../management/httpApi/index.ts';
import { block, card, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';

const refreshMs = 5_000;

const severities: Readonly<Record<PairReport['path'], Severity>> = {
  direct: 'good',
  'dial-back': 'good',
  forwarded: 'warn',
  older: 'warn',
  none: 'bad',
};

export function NetworkView(): JSX.Element {
  const network = useJson<NetworkReport>('network', refreshMs);
  const problems = network.value?.problems ?? [];

  return stack(
    problems.length > 0 && card('Findings', undefined, problems.map(findingOf)),
    card(
      'Paths between peers',
      undefined,
      whenLoaded(network, ({ pairs }) =>
        table('Paths', ['From', 'To', 'Path', 'Round trip'], pairs, rowOf, 'There is no other peer.'),
      ),
    ),
  );
}

function findingOf({ text, rules }: NetworkProblem): ComponentChildren {
  return [h('p', {}, text), rules.length > 0 && block('Firewall rules', rules.join('\n'))];
}

function rowOf(pair: PairReport): readonly ComponentChildren[] {
  return [pair.from, pair.to, toned(severities[pair.path], pathTextOf(pair)), roundTripTextOf(pair)];
}
