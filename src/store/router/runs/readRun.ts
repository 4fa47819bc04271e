import type { Key } from '../../../foundation/base/index.ts';
import { type Answer, type Command, footprintOf, type SimpleAnswer } from '../../command/index.ts';
import type { TransactionsHost } from '../transactions/fanOut.ts';
import { join, type Part, type PlacedAnswer, planByCell } from '../transactions/splitByCell.ts';
import type { Run } from './run.ts';

type Executed = Answer & { readonly kind: 'executed' };

/** The reads of one cell, their keys, and for each key the place of its command in the run. */
interface CellReads {
  readonly commands: Part['commands'];
  readonly keys: readonly Key[];
  readonly places: readonly number[];
}

/**
 * Reads all cells at once, without locks, and then asks each which keys are unchanged. Those had their values at the
 * moment between the rounds. Returns the answers up to the first command for which that is not certain (TX-28).
 */
export function readRun(host: TransactionsHost, run: Run, then: (answers: readonly SimpleAnswer[]) => void): void {
  const plan = planByCell({ checks: [], ranges: [], commands: run.commands }, host.spans);
  if (typeof plan === 'string') return then([]);

  const cells = plan.parts.map(cellReadsOf);
  askAll(host, cells.map(firstRequestOf), run.deadlineMs, (results) => {
    if (!results.every((result) => result?.kind === 'executed')) return then([]);

    const checks = cells.map((cell, index) => checkOf(cell, results[index]!));
    askAll(host, checks, run.deadlineMs, (counts) => {
      const valid = Math.min(...cells.map((cell, index) => firstUncertainPlace(cell, counts[index])));
      then(joinedAnswers(run, cells, results).slice(0, valid));
    });
  });
}

function cellReadsOf({ commands }: Part): CellReads {
  const keys: Key[] = [];
  const places: number[] = [];
  for (const { command, place } of commands) {
    for (const key of footprintOf(command).reads) {
      keys.push(key);
      places.push(place);
    }
  }

  return { commands, keys, places };
}

/** The versions come first, so that they fit the answer. */
function firstRequestOf({ commands, keys }: CellReads): Command {
  const reads = commands.map(({ command }) => command);
  return { kind: 'transaction', checks: [], ranges: [], commands: [{ kind: 'versions', keys }, ...reads] };
}

function checkOf({ keys }: CellReads, { answers: [first], version }: Executed): Command {
  return { kind: 'countUnchanged', keys, versions: first?.kind === 'versions' ? first.versions : [], since: version };
}

function firstUncertainPlace({ places }: CellReads, count: Answer | undefined): number {
  const unchanged = count?.kind === 'integer' ? Number(count.value) : 0;
  return places[unchanged] ?? Number.POSITIVE_INFINITY;
}

/** Ends before an answer that did not fit beside the others. */
function joinedAnswers(run: Run, cells: readonly CellReads[], results: readonly Executed[]): SimpleAnswer[] {
  const placed: PlacedAnswer[][] = run.commands.map(() => []);
  for (const [index, { commands }] of cells.entries()) {
    const { answers } = results[index]!;
    commands.forEach(
      ({ place, command }, at) => void placed[place]!.push({ place, command, answer: answers[at + 1]! }),
    );
  }

  const answers = run.commands.map((command, place) => join(command, placed[place]!));
  const tooLarge = answers.findIndex((answer) => answer.kind === 'error' && answer.problem === 'tooLarge');
  return tooLarge < 0 ? answers : answers.slice(0, tooLarge);
}

/** A request that is refused has no answer. */
function askAll(
  host: TransactionsHost,
  requests: readonly Command[],
  deadlineMs: number,
  then: (answers: readonly (Answer | undefined)[]) => void,
): void {
  const answers: (Answer | undefined)[] = requests.map(() => undefined);
  let open = requests.length;
  for (const [index, request] of requests.entries()) {
    host.ask(request, deadlineMs, (reply) => {
      if (reply.kind === 'done') answers[index] = reply.answer;
      open--;
      if (open === 0) then(answers);
    });
  }
}
