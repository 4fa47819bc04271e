import { h, render } from 'preact';
import { Shell } from './shell.ts';

const root = document.querySelector('#console')!;
root.replaceChildren();
render(h(Shell, {}), root);
