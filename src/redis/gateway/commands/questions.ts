import { assert } from '../../../foundation/base/index.ts';
import type { Answer, Command } from '../../../store/command/index.ts';
import type { Ask, RenderReply } from '../plan.ts';

/** Sends commands one after the other. It receives each answer, and returns the one that becomes the reply. */
export type Questions = Generator<Command, undefined, Answer>;

export function askAll(questions: Questions, renderReply: RenderReply): Ask {
  const command = questions.next().value;
  assert(command !== undefined, 'a plan has no command');
  return { kind: 'ask', command, renderReply, next: (answer) => questions.next(answer).value };
}
