import {
  assert,
  type Bytes,
  encode,
  fullRange,
  type Key,
  levelFor,
  must,
  parse,
  type Range,
} from '../../foundation/base/index.ts';
import {
  type Answer,
  batch,
  command as commandSchema,
  type OperationResult,
  operationGroup,
  operationResult,
} from '../../store/command/index.ts';
import { type CellState, type ChangeLog, makeState, type RowReader } from '../../store/state/index.ts';

/** Gets no answer if a reservation or a fence blocks the command. */
type OnAnswer = (answer: Answer | undefined) => void;

const noRows = { rows: [], more: false };
const emptyEngine: RowReader = { get: () => undefined, scan: () => noRows, scanDown: () => noRows };

/** The state of a real cell. It has no replicas and no disk, so each write is an entry at once. */
export class MemoryStore {
  readonly #state: CellState;
  readonly #nowMs: () => number;
  /** The watches that wait for a change. */
  #held: { readonly encoded: Bytes; readonly done: OnAnswer }[] = [];
  #index = 0;
  #sessions = 0;
  #sequence = 0;

  constructor(nowMs: () => number, range: Range = fullRange, changeLog?: ChangeLog) {
    this.#state = makeState({ storage: emptyEngine, cell: '1', range, changeLog });
    this.#nowMs = nowMs;
    this.#state.raise({ epoch: 1, index: ++this.#index }, Math.max(...Object.values(levelFor)));
  }

  /** `done` is called at once, except for a watch. */
  execute(encoded: Bytes, isRead: boolean, done: OnAnswer, storeEpoch?: number): void {
    if (isRead) return this.#read(encoded, done);

    done(answerOf(this.#write(encoded, storeEpoch)));
    for (const watch of this.#held.splice(0)) this.#read(watch.encoded, watch.done);
  }

  /** Ends the wait of a watch without calling `done`. */
  cancel(done: OnAnswer): void {
    this.#held = this.#held.filter((watch) => watch.done !== done);
  }

  keysWith(prefix: Key): readonly Key[] {
    const keys = this.#state.walk(prefix, Infinity).map(([key]) => key);
    return keys.filter((key) => key.startsWith(prefix));
  }

  #read(encoded: Bytes, done: OnAnswer): void {
    let result = this.#state.read(encoded, this.#nowMs());
    if (result === 'needs time') {
      this.#apply([]);
      result = this.#state.read(encoded, this.#nowMs());
    }

    if (result === 'needs change') this.#held.push({ encoded, done });
    else done(answerOf(resultIn(result)));
  }

  #write(encoded: Bytes, storeEpoch: number | undefined): OperationResult {
    const result = this.#operate(encoded, storeEpoch);
    if (result.kind !== 'unknownSession') return result;

    this.#sessions++;
    this.#sequence = 0;
    this.#operate(encode(commandSchema, { kind: 'openSession', openedMs: this.#nowMs() }));
    return this.#operate(encoded, storeEpoch);
  }

  #operate(command: Bytes, storeEpoch?: number): OperationResult {
    const sequence = ++this.#sequence;
    const operations = [{ sequence, after: 0, command }];
    const group = encode(operationGroup, {
      session: String(this.#sessions),
      acknowledgedBelow: sequence,
      operations,
      storeEpoch,
    });

    return resultIn(must(this.#apply([group])[0]?.results[0], 'an operation has no result').result);
  }

  #apply(groups: readonly Bytes[]): ReturnType<CellState['apply']> {
    const entry = encode(batch, { timeMs: this.#nowMs(), groups, change: undefined });
    return this.#state.apply({ epoch: 1, index: ++this.#index }, entry);
  }
}

function resultIn(encoded: Bytes | string): OperationResult {
  const parsed = typeof encoded === 'string' ? undefined : parse(operationResult, encoded);
  assert(parsed?.ok === true, () => `a cell in memory answers ${encoded}`);

  return parsed.value;
}

function answerOf(result: OperationResult): Answer | undefined {
  return result.kind === 'done' ? result.answer : undefined;
}
