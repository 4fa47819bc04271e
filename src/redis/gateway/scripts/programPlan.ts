import { encode, type Key } from '../../../foundation/base/index.ts';
import { command as commandSchema, isRead, rangeOf, type SimpleCommand } from '../../../store/command/index.ts';
import { rightsOf } from '../access/accessCheck.ts';
import { Rights } from '../access/rights.ts';
import { newUser } from '../access/user.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { renderAnswer, renderStep } from '../commands/render.ts';
import type { Ask, ProgramPart } from '../plan.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import {
  type CallFailure,
  type Program,
  type ProgramResult,
  program,
  programResultOf,
  type StepResult,
} from './program.ts';

/** A transaction may become a program after its commands were checked, when its user has lost all rights. */
const noRights = new Rights(newUser('nobody'));

export function partOfCommand(command: SimpleCommand): ProgramPart {
  const from = rangeOf(command)?.from;
  return { step: { kind: 'command', command }, keys: from === undefined ? [] : [from], isRead: isRead(command) };
}

/** The plan that executes one part. A transaction takes the part out of it, and runs it with its other commands. */
export function planPart(part: ProgramPart, ownKeys: readonly Key[], client: Client, context: CommandContext): Ask {
  const render = (reply: ReplyWriter, [result]: readonly StepResult[]): void => renderStep(reply, result!);
  return planProgram({ parts: [part], checks: [], ownKeys, part, render }, client, context);
}

interface ProgramOptions {
  readonly parts: readonly ProgramPart[];
  readonly checks: Program['checks'];
  readonly ownKeys: readonly Key[];
  readonly part?: ProgramPart;
  /** Called if all parts were executed. */
  readonly render: (reply: ReplyWriter, results: readonly StepResult[]) => void;
  /** Runs after the commit and before the reply. */
  readonly afterCommit?: (done: () => void) => void;
}

export function planProgram(options: ProgramOptions, client: Client, context: CommandContext): Ask {
  const { parts, checks, ownKeys, part, render, afterCommit } = options;
  const { user, space, protocol } = client;
  const rules =
    space === '' && context.users !== undefined ? rulesOf(rightsOf(client, context.users) ?? noRights) : undefined;
  const steps = parts.map(({ step }) => step);
  const seed = context.world.entropy.u32();
  const named = parts.length === 1 ? parts[0]!.keys : parts.flatMap(({ keys }) => keys);
  const kind = parts.every((one) => one.isRead) ? 'readScript' : 'script';
  const keys = named.length > 0 ? named : [client.prefix];
  const bytes = encode(program, { user, rules, space, protocol, seed, checks, steps });
  const sources = [...new Set(parts.map(({ source }) => source))].filter((source) => source !== undefined);
  let result: ProgramResult | undefined;

  return {
    kind: 'ask',
    command: { kind, keys, program: bytes, sources },
    encoded: encode(commandSchema, { kind, keys, program: bytes, sources: [] }),
    ownKeys,
    part,
    afterAnswer: (answer, done) => {
      result = answer.kind === 'ran' ? programResultOf(answer.result) : undefined;
      if (result?.kind !== 'done') return done();

      const { messages } = result;
      let left = messages.length + 1;
      const onEnd = (): void => void (--left === 0 && done());
      for (const { topic, payload } of messages) context.broker.publish(topic, payload, onEnd);
      if (afterCommit === undefined) onEnd();
      else afterCommit(onEnd);
    },
    renderReply: (reply, answer) => {
      if (result === undefined) renderAnswer(reply, answer);
      else if (result.kind === 'conflict') reply.nilArray();
      else if (result.kind === 'aborted') reply.error(result.error);
      else {
        render(reply, result.steps);
        countFailures(result.failures, reply.lastError !== undefined, context);
      }
    },
  };
}

/** An error that ended the script is its reply too, and counts once. */
function countFailures(failures: readonly CallFailure[], hasFailed: boolean, { figures }: CommandContext): void {
  for (const [i, { name, code, isRejected }] of failures.entries()) {
    figures.commandStatistics.onCall(name, 0, true, isRejected);
    if (!hasFailed || i < failures.length - 1) figures.commandStatistics.onError(code);
  }
}

const rulesByRights = new WeakMap<Rights, string>();

/** The rules travel with the script, because the leader may not have heard of the last change of the user. */
function rulesOf(rights: Rights): string {
  const known = rulesByRights.get(rights);
  if (known !== undefined) return known;
  const { commands, keys, channels } = rights.user;
  const rules = JSON.stringify({ commands, keys, channels });
  rulesByRights.set(rights, rules);
  return rules;
}
