import type { Key } from '../../foundation/base/index.ts';
import type { BorderFound } from '../../store/cell/index.ts';
import type { AdminRequest, Answer, Command } from '../../store/command/index.ts';
import type { Action } from './action.ts';
import { borderMsMax, leadMsMax, moveMsMax } from './limits.ts';

/** The interface by which the actuator reaches its peer. */
export interface ActuatorHost {
  /** Sends a command about the keys of users; undefined if it failed. */
  call(command: Command, timeoutMs: number, done: (answer: Answer | undefined) => void): void;
  findBorder(cell: string, isForLoad: boolean, done: (found: BorderFound) => void): void;
  /** The first key of a cell that has a copy here. */
  firstKeyOf(cell: string): Key | undefined;
}

/** Called with undefined after a success, otherwise with the reason. `at`: the border that a split created. */
export type Ended = (failure: string | undefined, at?: Key) => void;

const lost = 'the cell did not answer in time';
const noBorder = {
  tooFewKeys: 'it has too few keys',
  tooFewCommands: 'too few commands were seen to find a border',
  oneKey: 'a single key gets most of its load, and a split would not help',
  together: 'its keys are used together, and transactions over two cells cost more',
  moving: 'its load travels along the keys, and would soon be in one part again',
  notLeading: 'this peer does not lead it any more',
} as const;

/** Executes the actions of the loops, with the same requests that an operator can send. */
export class Actuator {
  readonly #host: ActuatorHost;

  constructor(host: ActuatorHost) {
    this.#host = host;
  }

  perform(action: Action, ended: Ended): void {
    // The ports do that by themselves, unless their loops are restrained.
    if (action.kind === 'delay' || action.kind === 'turns') return ended(undefined);
    const at = 'cell' in action ? this.#host.firstKeyOf(action.cell) : undefined;
    if (at === undefined) return ended(lost);
    switch (action.kind) {
      case 'lead':
        return this.#arrange(at, { kind: 'lead', peer: action.to }, leadMsMax, ended);
      case 'move':
        return this.#arrange(at, { kind: 'move', from: action.from, to: action.to }, moveMsMax, ended);
      case 'split':
        return this.#split(action.cell, action.for === 'load', ended);
      case 'merge':
        return this.#host.call({ kind: 'merge', at }, borderMsMax, (answer) => ended(failureIn(answer)));
      default:
        ended('this peer cannot do that');
    }
  }

  #arrange(at: Key, request: AdminRequest, timeoutMs: number, ended: Ended): void {
    this.#host.call({ kind: 'arrange', at, wish: request }, timeoutMs, (answer) => ended(failureIn(answer)));
  }

  #split(cell: string, isForLoad: boolean, ended: Ended): void {
    this.#host.findBorder(cell, isForLoad, (found) => {
      if ('reason' in found) return ended(noBorder[found.reason]);
      const { at } = found;
      this.#host.call({ kind: 'border', at }, borderMsMax, (answer) => ended(failureIn(answer), at));
    });
  }
}

function failureIn(answer: Answer | undefined): string | undefined {
  if (answer === undefined) return lost;
  if (answer.kind === 'declined') return answer.reason;
  return answer.kind === 'error' ? answer.text : undefined;
}
