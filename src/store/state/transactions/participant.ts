import { levelFor } from '../../../foundation/base/index.ts';
import {
  type Answer,
  barOf,
  type CommandOf,
  footprintOfWork,
  hasSuccessChecks,
  type Intended,
  type IntendedWrite,
  type SimpleAnswer,
  type SimpleCommand,
  type TransactionName,
  type TransactionRecord,
  type Vote,
} from '../../command/index.ts';
import { blindWritesOf } from '../commands/blindWrites.ts';
import { done, executeWrite } from '../commands/writes.ts';
import {
  answerBytesMax,
  intendedBytesMax,
  runAnswerBytesMax,
  transactionAheadMsMax,
  transactionBytesMax,
  transactionKeepMs,
} from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { sizeOfIntended } from './intents.ts';
import { locksOf } from './locks.ts';
import { holdersIn } from './reservationCommands.ts';
import { RunChanges } from './runChanges.ts';
import { checksHold, failureAmong } from './transaction.ts';

const none: readonly never[] = [];
const tooMuchIntended: Answer = {
  kind: 'error',
  problem: 'tooLarge',
  text: `a transaction may write at most ${intendedBytesMax} bytes in a single cell. Split it into smaller transactions`,
};

/** The participant's side of a transaction over several cells: its vote, and how it handles the outcome. */
export function participate(data: StateData, command: CommandOf<'prepare' | 'inquire' | 'settle' | 'forget'>): Answer {
  data.intents.sweep(data.timeMs);
  switch (command.kind) {
    case 'prepare':
      return prepare(data, command);
    case 'inquire':
      return inquire(data, command.name);
    case 'settle':
      for (const outcome of command.outcomes) settle(data, outcome);
      return { kind: 'ok', version: 0 };
    case 'forget':
      for (const one of command.over) forget(data, one);
      return { kind: 'ok', version: 0 };
  }
}

/** The vote is computed at the position of the entry in the log, and the first vote counts (TX-9). It never waits. */
function prepare(data: StateData, command: CommandOf<'prepare'>): Answer {
  const { name } = command;
  const { intents } = data;
  const known = intents.get(name.id);
  if (known !== undefined) return voted(name, voteOf(known), known.version);
  if (!isTimely(data.timeMs, name)) return voted(name, 'closed', data.version);
  if (command.how.isDeclined) return voted(name, 'busy');

  const isFull = intents.isFull || intents.bytes > transactionBytesMax;
  const footprint = footprintOfWork(command);
  data.holders = holdersIn(command);

  if (isFull || intents.blocking(footprint) !== undefined) return voted(name, 'busy');

  // These may last, so a run is divided instead of repeated.
  const isTaken = data.reservations.rivalOf(footprint, data.holders) !== undefined || data.waiters.blocks(command);
  if (isTaken) return voted(name, command.how.isRun ? 'no' : 'busy');
  if (!checksHold(data, command)) return voted(name, 'no');

  const { sharedKeys, ownKeys } = locksOf(data, footprint);
  const { version, timeMs: sinceMs } = data;
  const trial = trialOf(data, command);
  if (trial === undefined || sizeOfIntended(trial) > intendedBytesMax) return tooMuchIntended;
  if (data.answerRoom.overflows > 0 && data.level >= levelFor.largeAnswers)
    return data.answerRoom.overflow('read less in a transaction over several cells. Nothing was changed'); // TX-29

  const failure = hasSuccessChecks(command) ? failureAmong(command.commands, trial.answers) : undefined;
  if (failure !== undefined) return failure;

  // Every field is named, here and where the outcome is delivered. Records are created for each vote, and spreading
  // costs ten times as much.
  const { ranges: sharedRanges } = footprint;
  const { answers, writes, elements, changes } = trial;
  intents.add({
    name,
    state: 'prepared',
    version,
    sinceMs,
    sharedKeys,
    sharedRanges,
    ownKeys,
    writes,
    elements,
    changes,
  });
  return voted(name, 'yes', version, answers);
}

/**
 * Whether the transaction may still be voted for. Its outcome is remembered until then. The version in the answer tells
 * a late caller the current log time.
 */
function isTimely(timeMs: number, { beganMs }: TransactionName): boolean {
  return timeMs <= beganMs + transactionKeepMs && beganMs <= timeMs + transactionAheadMsMax;
}

/** The write intents and the answers of some commands. */
type Trial = Intended & { readonly answers: readonly SimpleAnswer[] };

function trialOf(data: StateData, command: CommandOf<'prepare'>): Trial | undefined {
  if (command.how.isRun) return triedAsRun(data, command.commands);
  return command.how.steps.length === 0 ? tried(data, command.commands) : triedInSteps(data, command);
}

/** Undefined if the commands reach a limit together, which none may reach alone (TX-27). */
function triedAsRun(data: StateData, commands: readonly SimpleCommand[]): Trial | undefined {
  const changes = new RunChanges();
  data.recorder = changes;
  const { answers, writes, elements } = tried(data, commands);
  data.recorder = undefined;

  const isTooLarge =
    answerBytesMax - data.answerRoom.bytesLeft > runAnswerBytesMax ||
    answers.some((answer) => answer.kind === 'error' && answer.problem === 'tooLarge');
  return isTooLarge || !changes.isComplete ? undefined : { answers, writes, elements, changes: changes.all };
}

function tried(data: StateData, commands: readonly SimpleCommand[]): Trial {
  const blind = blindWritesOf(commands);
  if (blind !== undefined) return { answers: commands.map(() => done(data)), writes: blind, elements: none };

  data.beginTrial();
  const answers = commands.map((one) => executeWrite(data, one));
  const { writes, elements } = data.endTrial();
  if (elements.length === 0) return { answers, writes, elements };

  // The elements of a deleted or overwritten key need not be listed. For a large collection they would not fit in a
  // row.
  const cleared = new Set(writes.filter(({ kind }) => kind === 'plain').map(({ key }) => key));
  return { answers, writes, elements: elements.filter(({ owner }) => !cleared.has(owner)) };
}

/**
 * For transactions that are committed as one although they write the same keys. Each one sees the writes of
 * those before it, and its own writes are separate changes with their own version.
 */
function triedInSteps(data: StateData, { commands, how: { steps } }: CommandOf<'prepare'>): Trial {
  data.beginTrial(true);
  const first = data.version;
  const answers: SimpleAnswer[] = [];
  const writes: IntendedWrite[] = [];
  let at = 0;

  steps.forEach((count, step) => {
    data.version = first + step;
    for (const one of commands.slice(at, at + count)) answers.push(executeWrite(data, one));
    writes.push(...data.endStep(step));
    at += count;
  });

  data.endTrial();
  return { answers, writes, elements: none };
}

/** A query for a vote that does not exist cancels the transaction: from then on this cell cannot vote yes. */
function inquire({ intents, timeMs }: StateData, name: TransactionName): Answer {
  const known = intents.get(name.id);
  if (known !== undefined) return voted(name, voteOf(known), known.version);
  if (timeMs > name.beganMs + transactionKeepMs) return voted(name, 'closed');
  // This record is added even above the limit, because the locks of other cells depend on it.
  intents.add(barOf(name, timeMs));
  return voted(name, 'barred');
}

/** Any peer that knows the outcome may deliver it, also repeatedly. */
function settle(data: StateData, { id, version }: CommandOf<'settle'>['outcomes'][number]): void {
  const intended = data.intents.settle(id, version);
  if (intended !== undefined && version > 0) data.fulfil(intended, version);
}

/** All participants have logged the outcome, and either the client knows it or it can no longer be queried (TX-12). */
function forget({ intents, timeMs }: StateData, { id, isAcknowledged }: CommandOf<'forget'>['over'][number]): void {
  const record = intents.get(id);
  const isOver = record !== undefined && (isAcknowledged || timeMs > record.name.beganMs + transactionKeepMs);
  if (isOver && record.state === 'committed') intents.forget(id);
}

function voteOf({ state }: TransactionRecord): Vote {
  return state === 'prepared' ? 'yes' : state;
}

function voted(name: TransactionName, vote: Vote, version = 0, answers: readonly SimpleAnswer[] = []): Answer {
  return { kind: 'voted', name, vote, version, answers };
}
