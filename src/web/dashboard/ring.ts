import type { PeerReport, StatusReport } from '../../httpApi/index.ts';
import { shape } from './element.ts';
import { spaceLabels } from './labelSpacing.ts';

const radius = 82;
/** Distance between two labels, and the largest distance of a label from the centre, in units of the picture. */
const lineHeight = 13;
const namesTo = 122;
const halfWidth = 160;

/** A peer's position on the circle, and its label. */
interface Seat {
  readonly peer: PeerReport;
  readonly isLeading: boolean;
  /** Its direction from the centre. */
  readonly x: number;
  readonly y: number;
}

/** Draws the key space as a circle that begins at the top, and each peer at its position. */
export function drawRing(svg: SVGGraphicsElement, report: StatusReport): void {
  const circle = shape('circle', { class: 'key-space', r: radius });
  const seats = report.peers.filter(({ status }) => status !== 'left').map((peer) => seatOf(peer, report));
  const names = [...namesOf(seats.filter(({ x }) => x >= 0)), ...namesOf(seats.filter(({ x }) => x < 0))];
  const middle = label(0, 4, `${report.cells.length} cell${report.cells.length === 1 ? '' : 's'}`, 'soft', 'middle');
  // Marks may overlap: the last one drawn is on top.
  const marks = seats.sort((a, b) => prominence(a) - prominence(b)).map(markOf);
  svg.replaceChildren(circle, ...marks, ...names, middle);
  // Long names make the circle smaller.
  const { x, width } = svg.getBBox();
  const half = Math.max(halfWidth, -x, x + width);
  svg.setAttribute('viewBox', `${-half} -130 ${2 * half} 260`);
}

function prominence({ peer, isLeading }: Seat): number {
  return isLeading ? 2 : peer.status === 'dead' ? 0 : 1;
}

function seatOf(peer: PeerReport, { cells }: StatusReport): Seat {
  const angle = fractionOf(peer.seat) * 2 * Math.PI - Math.PI / 2;
  // A newer peer may have the name of a dead one.
  const isThere = peer.status === 'alive' || peer.status === 'suspected';
  const isLeading = isThere && cells.some(({ leader }) => leader === peer.name);
  return { peer, isLeading, x: Math.cos(angle), y: Math.sin(angle) };
}

function markOf({ peer, isLeading, x, y }: Seat): Element {
  const tone = peer.status === 'alive' ? '' : peer.status === 'dead' ? ' bad' : ' warn';
  const mark = shape('circle', { class: `seat${tone}`, cx: x * radius, cy: y * radius, r: isLeading ? 9 : 6 });
  mark.append(shape('title', {}, `${peer.name}: ${peer.status}${isLeading ? ', leads a cell' : ''}`));
  return mark;
}

/** The labels of one half of the circle, each next to its mark, moved down if it would overlap the one before. */
function namesOf(seats: readonly Seat[]): Element[] {
  const inOrder = [...seats].sort((a, b) => a.y - b.y);
  const wanted = inOrder.map(({ y }) => y * (radius + 18) + 4);
  const heights = spaceLabels(wanted, lineHeight, -namesTo, namesTo);
  return inOrder.map(({ peer, isLeading, x }, i) => {
    const text = isLeading ? `${peer.name} (leader)` : peer.name;
    return label(x * (radius + 16), heights[i]!, text, '', x >= 0 ? 'start' : 'end');
  });
}

/** The position between the lowest and the highest key, as a fraction computed from its first digits. */
function fractionOf(seat: string): number {
  const digits = seat.slice(0, 8).padEnd(8, '0');
  return Number.parseInt(digits, 16) / 0x1_0000_0000;
}

function label(x: number, y: number, text: string, className: string, anchor: string): Element {
  return shape('text', { x, y, class: className, 'text-anchor': anchor }, text);
}
