import { expect } from 'vitest';
import {
  type Bytes,
  bytesOfText,
  encode,
  fullRange,
  levelFor,
  list,
  parse,
  textOfBytes,
} from '../../src/foundation/base/index.ts';
import {
  type Answer,
  batch,
  type Command,
  command,
  type OperationResult,
  operationGroup,
  operationResult,
  type SimpleCommand,
  simpleCommand,
} from '../../src/store/command/index.ts';
import { makeState, type ScriptRunner, WrittenKeys } from '../../src/store/state/index.ts';
import { LoggedState } from '../loggedState.ts';
import { MemoryStorage } from '../memoryStorage.ts';

const program = list(simpleCommand);

/** A command, or a script that executes some. */
export type Request = Command | readonly SimpleCommand[];

interface Entry {
  readonly timeMs: number;
  readonly bytes: Bytes;
  readonly requests: readonly Request[];
  readonly hasChange: boolean;
  readonly written: WrittenKeys;
}

/** Versions depend on the form of an entry, and are left out. */
function textOf(answers: unknown): string {
  return JSON.stringify(answers, (name, value) =>
    name === 'version' ? 0 : typeof value === 'bigint' ? String(value) : value,
  );
}

/** A leader that runs scripts, a follower, and a third state that executes the same commands without any trial. */
export class ScriptedCell {
  /** The scripts that the leader has run. */
  runs = 0;
  readonly leader: LoggedState;
  readonly follower = new LoggedState();
  readonly #model = new LoggedState();
  readonly inFlight: Entry[] = [];

  constructor(level: number = levelFor.netChanges) {
    const run: ScriptRunner['run'] = (request, store) => {
      const parsed = parse(program, request.program);
      const answers = parsed.ok ? parsed.value.map((one) => store.execute(one)) : [];

      this.runs++;
      return { result: bytesOfText(textOf(answers)), isAborted: false, steps: 1 };
    };

    const make: typeof makeState = (options) => makeState({ ...options, scripts: { isPausing: false, run } });
    this.leader = new LoggedState(new MemoryStorage(), { make });
    for (const one of this.#all) one.raise(level);
  }

  get #all(): readonly LoggedState[] {
    return [this.leader, this.follower, this.#model];
  }

  /** Proposes as many of the requests as the next entry takes, and returns that entry. */
  propose(requests: readonly Request[], areOrdered = false): Entry | undefined {
    const { leader } = this;
    const operations = requests.map((request, index) => ({
      sequence: leader.sequence++,
      after: areOrdered && index > 0 ? leader.sequence - 2 : 0,
      command: encode(command, commandOf(request)),
    }));

    const { timeMs, session } = leader;
    const group = encode(operationGroup, { session, acknowledgedBelow: 0, operations });
    const inFlight = this.inFlight.map(({ written }) => written);
    const { groups, change, written } = leader.state.draftEntry({ timeMs, groups: [group], inFlight });
    if (groups.length === 0) return undefined;

    const bytes = encode(batch, { timeMs, groups, change });
    this.inFlight.push({ timeMs, bytes, requests, hasChange: change !== undefined, written });
    return this.inFlight.at(-1);
  }

  /** Another leader has replaced the entries in flight behind the first `kept` ones, perhaps by one of its own. */
  depose(kept: number, own: readonly Command[] = []): void {
    const { leader } = this;
    const { timeMs, session } = leader;
    const operations = own.map((one) => ({ sequence: leader.sequence++, after: 0, command: encode(command, one) }));
    const groups = [encode(operationGroup, { session, acknowledgedBelow: 0, operations })];
    const bytes = encode(batch, { timeMs, groups, change: undefined });

    this.inFlight.splice(kept);
    this.inFlight.push({ timeMs, bytes, requests: own, hasChange: false, written: WrittenKeys.of(bytes) });
  }

  /** Applies the oldest entry everywhere, and returns the kinds of its results. */
  applyNext(): readonly string[] {
    const entry = this.inFlight.shift();
    if (entry === undefined) return [];

    const [results, others] = [this.leader, this.follower].map((one) => {
      const [group] = one.state.apply({ epoch: 1, index: ++one.index }, entry.bytes);
      const feed = { ...fullRange, rowsMax: 1e6, bytesMax: 1e9, waits: false, locks: true };
      const since = one.state.history.currentPosition;
      const feeds = (['changes', 'events'] as const).map((kind) => one.state.changes({ kind, since, ...feed }));

      return { results: group!.results.map(({ result }) => decoded(result)), feeds };
    });
    expect(results).toEqual(others);

    this.#applyToModel(entry, results!.results);
    return results!.results.map(({ kind }) => kind);
  }

  /** The leader must answer as if no trial had run. */
  read(request: Command): void {
    const { timeMs } = this.follower.state;
    const [answer, ...others] = this.#all.map((one) => one.read(request, timeMs));

    expect(answer).toEqual(others[0]);
    expect(textOf(answer)).toBe(textOf(others[1]));
  }

  expectSameRows(): void {
    for (const one of this.#all) one.checkpoint();

    expect([...this.leader.storage.rows.entries()]).toEqual([...this.follower.storage.rows.entries()]);
    expect(this.follower.state.size).toEqual(this.#model.state.size);
  }

  #applyToModel({ timeMs, requests, hasChange }: Entry, results: readonly OperationResult[]): void {
    const executed = results.flatMap((result, index) =>
      result.kind === 'done' ? { request: requests[index]!, answer: result.answer } : [],
    );
    const isFirst = ({ request }: { request: Request }): number => Number(hasChange && Array.isArray(request));
    executed.sort((a, b) => isFirst(b) - isFirst(a));

    const model = this.#model;
    const operations = executed.map(({ request }) => ({
      sequence: model.sequence++,
      command:
        'kind' in request ? request : ({ kind: 'transaction', checks: [], ranges: [], commands: request } as const),
    }));
    model.timeMs = timeMs;
    const expected = model.apply(operations).map((result) => result.kind === 'done' && result.answer);

    const shown = (answer: Answer | false): string =>
      answer && answer.kind === 'ran'
        ? textOfBytes(answer.result)
        : textOf(answer && answer.kind === 'executed' ? answer.answers : answer);
    expect(executed.map(({ answer }) => shown(answer))).toEqual(expected.map(shown));
  }
}

function commandOf(request: Request): Command {
  return 'kind' in request ? request : { kind: 'script', keys: [], program: encode(program, request), sources: [] };
}

function decoded(result: Bytes): OperationResult {
  const parsed = parse(operationResult, result);
  if (!parsed.ok) throw new Error(parsed.error);

  return parsed.value;
}
