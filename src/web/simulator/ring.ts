import type { Scene, WatchedPeer } from '../../simulator/index.ts';
import { arrowHead, shape } from './element.ts';
import type { Message } from './playback.ts';
import type { Point } from './ringLayout.ts';
import { drawMessage } from './ringPicture.ts';

const radius = 105;

/** Draws the key space as a circle that begins at the top, with the peers and the messages between them. */
export function drawRing(svg: Element, scene: Scene, messages: readonly Message[], shownMs: number): void {
  const peers = scene.peers.filter(({ hasLeft }) => !hasLeft);
  const places = new Map(peers.map((peer, i) => [peer.name, placeOf(peer, i, peers.length)]));
  const parts: Element[] = [shape('circle', { class: 'key-space', r: radius })];
  parts.push(...peers.flatMap((peer) => successorArrow(peer, places)));
  parts.push(...peers.flatMap((peer) => cutLines(peer, places)));
  parts.push(...messages.flatMap((message) => dot(message, places, shownMs)));
  parts.push(...peers.flatMap((peer) => seat(peer, places.get(peer.name)!)));
  svg.replaceChildren(arrowHead('head'), ...parts);
}

/** A peer's position on the circle. Peers that are not known to others yet are in a row in the centre. */
function placeOf({ place }: WatchedPeer, index: number, count: number): Point {
  if (place === undefined) return { x: (index - (count - 1) / 2) * 30, y: 0 };
  const angle = place * 2 * Math.PI - Math.PI / 2;
  return { x: Math.cos(angle) * radius, y: Math.sin(angle) * radius };
}

/** An arrow to the peer's successor as it sees it, along the outside of the circle. */
function successorArrow(peer: WatchedPeer, places: ReadonlyMap<string, Point>): Element[] {
  const from = places.get(peer.name)!;
  const to = peer.isUp && peer.successor !== undefined ? places.get(peer.successor) : undefined;
  if (to === undefined) return [];

  const start = Math.atan2(from.y, from.x) + 0.1;
  const end = Math.atan2(to.y, to.x) - 0.12;
  const turn = (((end - start) % (2 * Math.PI)) + 2 * Math.PI) % (2 * Math.PI);
  const x1 = Math.cos(start) * radius;
  const y1 = Math.sin(start) * radius;
  const x2 = Math.cos(end) * radius;
  const y2 = Math.sin(end) * radius;
  const d = `M${x1.toFixed(2)} ${y1.toFixed(2)}A${radius} ${radius} 0 ${turn > Math.PI ? 1 : 0} 1 ${x2.toFixed(2)} ${y2.toFixed(2)}`;
  return [shape('path', { class: 'successor', d, 'data-from': peer.name, 'data-to': peer.successor! })];
}

function cutLines(peer: WatchedPeer, places: ReadonlyMap<string, Point>): Element[] {
  const from = places.get(peer.name)!;
  return peer.cutFrom
    .filter((other) => other > peer.name && places.has(other))
    .map((other) => {
      const to = places.get(other)!;
      return shape('line', { class: 'cut', x1: from.x, y1: from.y, x2: to.x, y2: to.y });
    });
}

/** A message on its way: a line from its sender, and a dot with its text. */
function dot(message: Message, places: ReadonlyMap<string, Point>, shownMs: number): Element[] {
  const parts = drawMessage(message, places, shownMs, 3);
  parts[1]?.append(shape('title', {}, `${message.from} to ${message.to}: ${message.text}`));
  return parts;
}

function seat(peer: WatchedPeer, { x, y }: Point): Element[] {
  const tone = peer.isUp ? (peer.isStalled ? 'warn' : peer.role === 'leader' ? 'leader' : 'up') : 'bad';
  const made = shape('circle', { class: `seat ${tone}`, cx: x, cy: y, r: peer.role === 'leader' ? 12 : 9 });
  made.append(shape('title', {}, `${peer.name}: ${stateText(peer)}`));
  const name = shape('text', { x: x * 1.22, y: y * 1.22 + 5, 'text-anchor': 'middle' }, peer.name);
  return [made, name];
}

export function stateText(peer: WatchedPeer): string {
  if (peer.hasLeft) return 'has left';
  if (!peer.isUp) return 'down';
  const cut = peer.cutFrom.length > 0 ? `, cut from ${peer.cutFrom.join(', ')}` : '';
  if (peer.isStalled) return `stalled${cut}`;
  return `${{ leader: 'leads', member: 'member', none: 'no replica' }[peer.role]}${cut}`;
}
