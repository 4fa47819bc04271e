import { type ComponentChildren, h, type JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CellReport, PeerReport, StatusReport } from '../../../management/httpApi/index.ts';
import { count, size } from '../parts/format.ts';
import { card, link, stack, table, toned, whenLoaded } from '../parts/layout.ts';
import { useJson } from '../parts/requests.ts';
import { linkTo, type ViewProps } from '../parts/route.ts';

const peerTitles = ['Peer', 'State', 'Version', 'Zone', 'Machine', 'Peer address', 'Redis', 'HTTP'];
const cellTitles = ['Cell', 'Survives', 'Leader', 'Members', 'Range', 'Keys', 'Size', 'Repairs'];

export function CellsView({ overview }: ViewProps): JSX.Element {
  const cells = overview.cellGroups.reduce((sum, group) => sum + group.count, 0);
  // The status grows with the number of cells, so a large system is read less often.
  const status = useJson<StatusReport>('status', 3_000 + 10 * cells);
  const [filter, setFilter] = useState('');
  const onInput = (event: Event): void => setFilter((event.target as HTMLInputElement).value);
  const search = h('input', {
    type: 'search',
    'aria-label': 'Filter cells',
    placeholder: 'Cell, peer or key',
    value: filter,
    onInput,
  });

  return stack(
    whenLoaded(status, ({ peers, cells, reservedCell }) => {
      const all = reservedCell ? [...cells, { ...reservedCell, databaseRange: 'records of the system' }] : cells;
      const found = all.filter(
        ({ cell, members, from }) => members.includes(filter) || `${cell} ${from}`.includes(filter),
      );
      // Cells with problems come first.
      found.sort((a, b) => Number(b.repairs.length > 0) - Number(a.repairs.length > 0));
      return [
        card(
          'Peers',
          undefined,
          table(
            'Peers',
            peerTitles,
            peers.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
            peerRow,
          ),
        ),
        card('Cells', search, table('Cells', cellTitles, found, cellRow, 'No cell matches.')),
      ];
    }),
  );
}

function peerRow(peer: PeerReport): ComponentChildren[] {
  const { name, status, version, zone, host, address, redis, http } = peer;
  const remark = peer.isExpelled
    ? ' (expelled)'
    : peer.isReplaced
      ? ' (replaced)'
      : peer.isWithoutData
        ? ' (no data)'
        : '';
  const severity = status === 'alive' ? 'good' : status === 'dead' ? 'bad' : 'warn';
  const page = http !== '' && link(`${location.protocol}//${http}/`, http);
  return [
    link(linkTo('loops', { subject: name }), name),
    toned(severity, status + remark),
    version,
    zone,
    host,
    address,
    redis,
    page,
  ];
}

function cellRow(report: CellReport): ComponentChildren[] {
  const { cell, survivesFailuresNow: survives, leader, members, learners, from, to, keys, bytes } = report;
  return [
    link(linkTo('loops', { subject: cell }), cell),
    survives < 0 ? toned('bad', 'unavailable') : toned(survives === 0 ? 'warn' : 'good', count(survives, 'failure')),
    leader || toned('bad', 'none'),
    members.join(', ') + (learners.length > 0 ? ` (copies: ${learners.join(', ')})` : ''),
    h('span', { class: 'text' }, report.databaseRange ?? `${from || 'the lowest key'} … ${to ?? 'the highest'}`),
    keys?.toLocaleString('en') ?? 'no copy here',
    bytes === undefined ? '' : size(bytes),
    report.repairs.join('; '),
  ];
}
