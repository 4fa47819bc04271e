import { nameOfPeer, type PeerId } from '../membership/index.ts';
import type { Action } from './action.ts';
import { type Loop, reasonsAgainst, restraintOf } from './loop.ts';
import { loops } from './loops/index.ts';
import type { Question } from './port.ts';
import { type Held, textOfReason } from './reasons.ts';
import { textOfAction } from './records/decision.ts';
import type { Sight } from './sight.ts';

/** Maximum number of options that an explanation names. */
const optionsMax = 5;

/**
 * Explains why the loops do not take an action, by applying the same rules to exactly these options. The option that
 * the fewest rules hold back comes first.
 */
export function whyNot(question: Question, sight: Sight): readonly string[] {
  const options = loops
    .filter(({ does }) => does === question.kind)
    .flatMap((loop) =>
      [...loop.options(sight)].filter((action) => isMeant(question, action)).map((action) => ({ loop, action })),
    )
    .map((option) => ({ ...option, against: reasonsOf(option.loop, option.action, sight) }))
    .sort((a, b) => a.against.length - b.against.length);
  if (options.length === 0) return [`There is nothing to ${question.kind} for cell ${question.cell} here.`];
  return options.slice(0, optionsMax).map(sentenceOf);
}

function reasonsOf(loop: Loop, action: Action, sight: Sight): readonly Held[] {
  const restraint = restraintOf(loop, sight);
  return [...(restraint === undefined ? [] : [restraint]), ...reasonsAgainst(loop, sight, action)];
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
  if (against.length === 0) return `${what}: nothing is against it, so the next look may do it.`;
  const [first, ...others] = against.map(textOfReason);
  return `${what}? No: ${first}.${others.map((text) => ` Also ${text}.`).join('')}`;
}
