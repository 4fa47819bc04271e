/** The script `/.tv/player.js`. It puts a player after its own element, and keeps it in the element's `player`. */
import type Hls from 'hls.js';
import { Player } from './player.ts';

const script = document.currentScript as HTMLScriptElement;
// The page of a stream is the same for all streams.
const isPage = script.dataset['stream'] === undefined;
const name = script.dataset['stream'] ?? decodeURIComponent(location.pathname.split('/').findLast(Boolean) ?? '');
const player = new Player(new URL(encodeURIComponent(name), script.src));
Object.assign(script, { player });
if (isPage) document.title = document.querySelector('h1')!.textContent = name;
if (document.head.contains(script)) addEventListener('DOMContentLoaded', () => document.body.append(player.element));
else script.after(player.element);

const library = document.createElement('script');
library.src = new URL('hls.js', script.src).href;
library.nonce = script.nonce;
library.onload = library.onerror = () => player.start((window as { Hls?: typeof Hls }).Hls);
document.head.append(library);
