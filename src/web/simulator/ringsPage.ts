import {
  InteractiveRings,
  type RingIntervention,
  type RingScene,
  ringFaults,
  ringLinks,
} from '../../simulator/index.ts';
import { element } from './element.ts';
import { PeerCard } from './peerCard.ts';
import { Playback } from './playback.ts';
import { Player } from './player.ts';
import { RingFigures } from './ringFigures.ts';
import { RingPicture } from './ringPicture.ts';
import { RingTable, stateText } from './ringTable.ts';
import { UrlOptions } from './urlOptions.ts';

const urlOptions = new UrlOptions();
const svg = element<SVGElement>('ring');
const picture = new RingPicture(svg);
const figures = new RingFigures();
const card = new PeerCard((action) => player.perform(action));
const table = new RingTable(element('peers'), select, hover);
let selected: string | undefined;
let hovered: string | undefined;
const player = new Player<RingScene, RingIntervention>(begin(), (playback, trailMs) => {
  const scene = playback.scene();
  // This comes first, while the last layout of the page is still valid: the picture reads its own size.
  const isMoving = picture.draw(scene, playback.messages(trailMs), playback.shownMs, { selected, hovered });
  figures.show(scene);
  card.show(scene, selected);
  table.show(scene, selected);
  showTip(scene);
  return isMoving;
});

function begin(): Playback<RingScene, RingIntervention> {
  table.clear();
  selected = undefined;
  hovered = undefined;

  const seed = urlOptions.number('seed', 1);
  const peers = urlOptions.number('peers', 16);
  const rings = urlOptions.number('rings', 2);
  const links = urlOptions.choice('links', ringLinks);
  const faults = urlOptions.choice('faults', ringFaults);
  element('quieten').hidden = faults === 'mine';
  return new Playback(new InteractiveRings({ seed, peers, rings: Math.min(rings, peers), links, faults }));
}

function select(name: string | undefined): void {
  selected = name;
  player.show();
}

function hover(name: string | undefined): void {
  if (name === hovered) return;
  hovered = name;
  player.show();
}

/** Shows the peer under the pointer as text next to it. */
function showTip({ peers }: RingScene): void {
  const tip = element('tip');
  const peer = peers.find(({ name }) => name === hovered);
  const place = hovered === undefined ? undefined : picture.placeOf(hovered);
  tip.hidden = peer === undefined || place === undefined;
  if (peer === undefined || place === undefined) return;

  const apart = peer.apart.length === 0 ? '' : `\ncan never reach ${peer.apart.join(', ')}`;
  tip.textContent = `${peer.name}: ${stateText(peer)}${apart}`;
  tip.style.left = `${Math.min(place.x + 16, svg.clientWidth - tip.offsetWidth)}px`;
  tip.style.top = `${place.y + 16}px`;
}

/** An introduction between two rings, through two peers that can reach each other; undefined if there are none. */
function pairOf(one: readonly string[], other: readonly string[], { peers }: RingScene): RingIntervention | undefined {
  const running = new Map(peers.filter(({ isUp }) => isUp).map((peer) => [peer.name, peer]));
  for (const name of one) {
    const peer = running.get(name);
    const to = other.find((another) => {
      return running.has(another) && !peer?.apart.includes(another) && !peer?.cutFrom.includes(another);
    });
    if (peer !== undefined && to !== undefined) return { kind: 'introduce', peer: name, to };
  }
  return undefined;
}

/** Tells a peer of the first ring about one peer of each other ring. */
function introduceRings(): void {
  const scene = player.playback.scene();
  const [first, ...others] = scene.rings;
  const actions = others.flatMap(({ names }) => pairOf(first!.names, names, scene) ?? []);
  player.perform(...actions);
  if (others.length === 0) player.answer('There is only one ring.');
  else if (actions.length < others.length) player.answer('Some rings have no peer that can reach the first ring.');
}

/** Cuts off every second peer from the others. */
function part(): void {
  const names = player.playback.scene().peers.map(({ name }) => name);
  const right = names.filter((_, i) => i % 2 === 1);
  const left = names.filter((_, i) => i % 2 === 0);
  player.perform(...left.map((peer): RingIntervention => ({ kind: 'cut', peer, from: right })));
}

urlOptions.onAgain(() => player.begin(begin()));
svg.addEventListener('pointermove', ({ clientX, clientY }) => hover(picture.peerAt(clientX, clientY)));
svg.addEventListener('pointerleave', () => hover(undefined));
svg.addEventListener('click', ({ clientX, clientY }) => select(picture.peerAt(clientX, clientY)));
element('join').addEventListener('click', () => player.perform({ kind: 'join' }));
element('heal').addEventListener('click', () => player.perform({ kind: 'heal' }));
element('quieten').addEventListener('click', () => player.perform({ kind: 'quieten' }));
element('introduce').addEventListener('click', introduceRings);
element('part').addEventListener('click', part);
