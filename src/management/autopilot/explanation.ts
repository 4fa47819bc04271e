import { nameOfPeer, type PeerId } from '../../foundation/membership/index.ts';
import type { Action } from './action.ts';
import { type Loop, reasonsAgainst, restraintOf } from './loop.ts';
import { loops } from './loops/index.ts';
import type { Question } from './port.ts';
import { type Held, textOfReason } from './reasons.ts';
import { textOfAction } from './records/decision.ts';
import type { Snapshot } from './snapshot.ts';

/** Maximum number of options that an explanation names. */
const optionsMax = 5;

/**
 * Explains why the loops do not take an action, by applying the same rules to exactly these options. The option that
 * the fewest rules hold back comes first.
 */
export function whyNot(question: Question, snapshot: Snapshot): readonly string[] {
  const options = loops
    .filter(({ does }) => does === question.kind)
    .flatMap((loop) =>
      [...loop.options(snapshot)].filter((action) => isMeant(question, action)).map((action) => ({ loop, action })),
    )
    .map((option) => ({ ...option, against: reasonsOf(option.loop, option.action, snapshot) }))
    .sort((a, b) => a.against.length - b.against.length);
  if (options.length === 0) return [`There is nothing to ${question.kind} for cell ${question.cell} here.`];
  return options.slice(0, optionsMax).map(sentenceOf);
}

function reasonsOf(loop: Loop, action: Action, snapshot: Snapshot): readonly Held[] {
  const restraint = restraintOf(loop, snapshot);
  return [...(restraint === undefined ? [] : [restraint]), ...reasonsAgainst(loop, snapshot, action)];
}

function isMeant({ cell, peer }: Question, action: Action): boolean {
  const isCell = 'cell' in action && action.cell === cell;
  return isCell && (peer === '' || !('to' in action) || isNamed(action.to, peer));
}

function isNamed(id: PeerId, peer: string): boolean {
  return id === peer || nameOfPeer(id) === peer;
}

function sentenceOf({ loop, action, against }: { loop: Loop; action: Action; against: readonly Held[] }): string {
  const what = `${loop.name}: ${textOfAction(action)}`;
  if (against.length === 0) return `${what}: nothing is against it, so the loop may do it within 10 s.`;
  const [first, ...others] = against.map(textOfReason);
  return `${what}? No: ${first}.${others.map((text) => ` Also ${text}.`).join('')}`;
}
