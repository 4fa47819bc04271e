import { h, type JSX } from 'preact';
import type { CellGroup, OverviewPeer, OverviewReport } from '../../../management/httpApi/index.ts';
import { count, milliseconds, percent } from '../parts/format.ts';
import { card, link, note } from '../parts/layout.ts';
import { linkTo } from '../parts/route.ts';

/** With more peers the tiles show only the name and the load. */
const detailedPeersMax = 12;
/** With more cells the blocks have no labels. */
const labelledCellsMax = 8;
const cellStates = { good: 'healthy', warn: 'being repaired', bad: 'unavailable or full' } as const;

/** A tile for each peer, and the cells as a strip in the order of their keys. */
export function systemPicture({ peers, cellGroups }: OverviewReport): JSX.Element {
  const isDetailed = peers.length <= detailedPeersMax;
  const cells = cellGroups.reduce((sum, group) => sum + group.count, 0);
  const size = cellGroups[0]?.count ?? 1;
  const troubled = cellGroups.filter(({ severity }) => severity !== 'good').length;
  const summary =
    troubled === 0 ? 'All are healthy.' : `${count(troubled, size === 1 ? 'cell' : 'block')} with problems.`;
  return card(
    `${count(peers.length, 'peer')}, ${count(cells, 'cell')}`,
    link(linkTo('cells'), 'Details'),
    h(
      'ul',
      { class: `plain peers ${isDetailed ? '' : 'compact'}` },
      peers.map((peer) => h('li', { key: peer.id }, tileOf(peer, isDetailed))),
    ),
    h(
      'div',
      { class: 'cells', role: 'img', 'aria-label': `Cells. ${summary}` },
      cellGroups.map((group) => blockOf(group, cells <= labelledCellsMax)),
    ),
    note(`Cells in the order of their keys${size > 1 ? `, ${size} in each block` : ''}. ${summary}`),
  );
}

function tileOf(
  { name, status, isExpelled, zone, copies, leads, load, severity: worst = 'good' }: OverviewPeer,
  isDetailed: boolean,
): JSX.Element {
  const severity = status === 'alive' ? worst : status === 'dead' ? 'bad' : 'warn';
  const facts = [
    `Holds ${count(copies, 'cell')}, leads ${leads.toLocaleString('en')}`,
    load && `Disk ${percent(load.diskUsed)} full${load.syncMs > 0 ? `, sync ${milliseconds(load.syncMs)}` : ''}`,
    zone && `Zone ${zone}`,
  ].filter((fact) => !!fact);
  const statusText = isExpelled ? 'expelled' : status;
  const state = load === undefined ? statusText : `${percent(load.cpu)}${isDetailed ? ' of a core' : ''}`;
  return h(
    'a',
    { href: linkTo('metrics', { peer: name }), class: `tile is-${severity}`, title: [name, ...facts].join('. ') },
    h(
      'span',
      { class: 'head' },
      h('b', {}, name),
      ' ',
      h('span', { class: severity === 'good' ? '' : severity }, state),
    ),
    h('span', { class: 'meter' }, h('span', { style: { width: `${Math.min(100, 100 * (load?.cpu ?? 0))}%` } })),
    isDetailed && facts.map((fact) => h('span', { class: 'legend' }, fact)),
  );
}

function blockOf({ severity, cell, leader }: CellGroup, hasLabel: boolean): JSX.Element {
  const label = `${cell}, ${leader === '' ? 'no leader' : `led by ${leader}`}`;
  return h(
    'span',
    { class: `is-${severity}`, title: `Cell ${label}: ${cellStates[severity]}` },
    hasLabel && `Cell ${label}`,
  );
}
