import type { TraceLine } from '../../simulator/index.ts';
import { element, make } from './element.ts';
import { frameMsMax, linesShownMax } from './limits.ts';
import type { Playback } from './playback.ts';

const trailRealMs = 150;

/** Draws the time that is shown. Returns true while the drawing still moves, even if time stands still. */
export type Draw<Scene extends { readonly atMs: number }, Action> = (
  playback: Playback<Scene, Action>,
  trailMs: number,
) => boolean;

/** The controls of every page with a run: play, step, speed, time slider, trace, and the results of interventions. */
export class Player<Scene extends { readonly atMs: number }, Action> {
  readonly #play = element<HTMLButtonElement>('play');
  readonly #speed = element<HTMLSelectElement>('speed');
  readonly #slider = element<HTMLInputElement>('slider');
  readonly #filter = element<HTMLSelectElement>('filter');
  readonly #draw: Draw<Scene, Action>;
  #playback: Playback<Scene, Action>;
  /** The lines of the trace that are on the page. */
  #shown: readonly TraceLine[] = [];
  #isPlaying = true;
  #isMoving = false;
  #lastFrameMs = performance.now();

  constructor(playback: Playback<Scene, Action>, draw: Draw<Scene, Action>) {
    this.#playback = playback;
    this.#draw = draw;
    this.#play.addEventListener('click', () => this.#setPlaying(!this.#isPlaying));
    element('step').addEventListener('click', () => this.#goTo(() => this.#playback.step()));
    this.#slider.addEventListener('input', () => this.#goTo(() => this.#playback.seek(Number(this.#slider.value))));
    this.#filter.addEventListener('change', () => this.show());
    requestAnimationFrame((nowMs) => this.#frame(nowMs));
  }

  get playback(): Playback<Scene, Action> {
    return this.#playback;
  }

  /** Starts another run. */
  begin(playback: Playback<Scene, Action>): void {
    this.#playback = playback;
    this.answer('');
    this.#setPlaying(true);
  }

  /** Performs interventions one after the other, and shows which are impossible. */
  perform(...actions: readonly Action[]): void {
    this.answer(actions.flatMap((action) => this.#playback.perform(action) ?? []).join(' '));
    this.show();
  }

  answer(text: string): void {
    element('answer').textContent = text;
  }

  show(): void {
    this.#isMoving = this.#draw(this.#playback, trailRealMs * Number(this.#speed.value));
    const { shownMs, firstMs, headMs } = this.#playback;
    this.#showTrace();
    element('time').textContent = `${shownMs.toFixed(3)} ms`;
    this.#slider.min = String(firstMs);
    this.#slider.max = String(headMs);
    this.#slider.value = String(shownMs);
  }

  #frame(nowMs: number): void {
    const passedMs = Math.min(frameMsMax, nowMs - this.#lastFrameMs);
    this.#lastFrameMs = nowMs;
    if (this.#isPlaying) this.#playback.advance(passedMs * Number(this.#speed.value));
    if (this.#isPlaying || this.#isMoving) this.show();
    requestAnimationFrame((nextMs) => this.#frame(nextMs));
  }

  #goTo(move: () => void): void {
    this.#setPlaying(false);
    move();
    this.show();
  }

  #setPlaying(value: boolean): void {
    this.#isPlaying = value;
    this.#play.textContent = value ? 'Pause' : 'Play';
  }

  #showTrace(): void {
    const kinds = new Set(this.#filter.value.split(' ').filter((kind) => kind !== ''));
    const lines = this.#playback.lines(linesShownMax, kinds);
    if (lines.length === this.#shown.length && lines.every((line, i) => line === this.#shown[i])) return;
    this.#shown = lines;
    element('trace').replaceChildren(...lines.map(traceRow));
  }
}

function traceRow({ event, atMs, peer, kind, text }: TraceLine): HTMLElement {
  const parts = [String(event), atMs.toFixed(3), peer, kind, text];
  const row = make('tr', '', ...parts.map((part) => make('td', part)));
  row.className = kind;
  return row;
}
