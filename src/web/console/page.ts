import { h, render } from 'preact';
import { Shell } from './shell.ts';

render(h(Shell, {}), document.querySelector('#console')!);
