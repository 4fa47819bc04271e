import type { Key, Random } from '../../foundation/base/index.ts';
import { dividingMost, splitPatienceMs, splitsMost } from '../limits.ts';
import { seededRandom } from '../seededDraw.ts';
import type { SplitStep, Step } from '../step.ts';
import { type Administered, Operator } from './operator.ts';

/** Borders between the keys of the clients, and on both sides of keys that transactions need in one cell. */
const borders = [
  'a',
  'bank/',
  'bank0',
  'k00',
  'k01',
  'k03',
  'k04',
  'k06',
  'k09',
  'k11',
  'k13',
  'n0',
  'n2',
  'r2',
  'r4',
  'z',
];

/**
 * First letters of borders for runs with many cells. Some borders lie between the keys of the clients, but none between
 * keys that transactions use together.
 */
const beginnings = ['a', 'bank', 'c', 'd', 'f', 'k', 'k', 'k', 'm', 'z'];

/** Borders between keys that transactions use together. */
const dividing = ['bank/1', 'bank/2', 'bank/3', 'bank/4', 'n1', 'x1', 'x2', 'x3', 'x4', 'x5'];

export class Splits extends Operator<SplitStep> {
  protected readonly most = splitsMost;
  readonly #dividing: Random;
  readonly #seed: number;

  constructor(subject: Administered, record: (step: Step) => void, seed: number) {
    super(subject, record, seededRandom(seed, 0x85ebca6b));
    this.#seed = seed;
    this.#dividing = dividingRandom(seed);
  }

  /** Splits cells between keys that transactions use together: at two borders early, at the others at any time. */
  divide(withinMs: number): void {
    this.isRunning = true;
    const borders = this.#dividing.shuffle(dividing).slice(0, this.#dividing.between(2, dividingMost));
    for (const [i, at] of borders.entries()) {
      const share = i < 2 ? 0.1 : 1;
      this.#splitLater(at, this.#dividing.fraction() * withinMs * share);
    }
  }

  /** Creates up to `most` cells early, most of them nearly empty. Few cells are more likely than many. */
  scatter(most: number, withinMs: number): void {
    this.isRunning = true;
    const random = seededRandom(this.#seed, 0x27d4eb2f);
    const count = Math.floor(most ** random.fraction());
    for (let i = 1; i < count; i++) {
      const at = random.pick(beginnings) + String(random.between(0, 99)).padStart(2, '0') + random.pick(['', '-', 'm']);
      this.#splitLater(at, random.fraction() * withinMs);
    }
  }

  protected plan(withinMs: number): void {
    this.#splitLater(this.random.pick(borders), this.random.fraction() * withinMs);
  }

  #splitLater(at: Key, delayMs: number): void {
    this.later(delayMs, () => this.recordAndPerform({ kind: 'split', atMs: this.subject.nowMs, at }));
  }

  /** Requests a border now. */
  perform({ at }: SplitStep): void {
    this.send(`border at ${at}`, { kind: 'border', at }, splitPatienceMs);
  }
}

/** Whether a seed splits cells between keys that transactions use together. */
export function dividesCells(seed: number, probability: number): boolean {
  return probability > 0 && dividingRandom(Math.imul(seed, 31)).chance(probability);
}

function dividingRandom(seed: number): Random {
  return seededRandom(seed, 0xc2b2ae35);
}
