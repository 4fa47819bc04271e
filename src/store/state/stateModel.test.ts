import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { anyCommand } from '../../../test/fixtures/store/anyCommand.ts';
import { mayMove, momentOf } from '../../../test/fixtures/store/expiryModel.ts';
import { LoggedState, startMs } from '../../../test/fixtures/store/loggedState.ts';
import { textOfBytes, unreachable } from '../../foundation/base/index.ts';
import type { Answer, Command, Expiry, SimpleCommand } from '../command/index.ts';

type Only<K extends SimpleCommand['kind']> = SimpleCommand & { readonly kind: K };

interface Held {
  readonly text: string;
  readonly expiresAtMs: number;
}

/** The simplest model of the state: a map of strings. Its answers are strings that are easy to compare. */
class Model {
  readonly held = new Map<string, Held>();
  nowMs = startMs;

  run(command: SimpleCommand): string {
    for (const [key, { expiresAtMs }] of this.held) if (expiresAtMs <= this.nowMs) this.held.delete(key);
    const answer = this.#answer(command);
    for (const [key, { expiresAtMs }] of this.held) if (expiresAtMs <= this.nowMs) this.held.delete(key);
    return answer;
  }

  #answer(command: SimpleCommand): string {
    switch (command.kind) {
      case 'get':
        return this.#text(command.key);
      case 'getMany':
        return `many ${command.keys.map((key) => this.#text(key)).join(',')}`;
      case 'range':
        return this.#range(command);
      case 'put':
        return this.#put(command);
      case 'delete':
        return `integer ${command.keys.filter((key) => this.held.delete(key)).length}`;
      case 'take': {
        const text = this.#text(command.key);
        this.held.delete(command.key);
        return text;
      }
      case 'increment':
        return this.#increment(command);
      case 'append':
        return this.#write(command.key, this.held.get(command.key)?.text.length ?? 0, textOfBytes(command.value));
      case 'overwrite':
        if (command.value.length === 0) return `integer ${this.held.get(command.key)?.text.length ?? 0}`;
        return this.#write(command.key, command.offset, textOfBytes(command.value));
      case 'setExpiry':
        return this.#setExpiry(command);
      case 'getAndExpire': {
        const text = this.#text(command.key);
        this.#expire(command.key, this.#moment(command.expiry, this.held.get(command.key)));
        return text;
      }
      case 'persist': {
        const had = (this.held.get(command.key)?.expiresAtMs ?? Infinity) !== Infinity;
        this.#expire(command.key, Infinity);
        return `integer ${had ? 1 : 0}`;
      }
      case 'rename':
        return this.#rename(command);
      case 'clear':
        this.held.clear();
        return 'ok';
      default:
        throw new Error(`the model does not know ${command.kind}`);
    }
  }

  #text(key: string): string {
    const held = this.held.get(key);
    return held === undefined ? 'missing' : `value ${held.text}`;
  }

  #range(command: Only<'range'>): string {
    const keys = [...this.held.keys()].sort((a, b) => (a < b ? -1 : 1));
    if (command.isDown) keys.reverse();
    const shown = keys.slice(0, command.rowsMax).map((key) => `${key}=${this.held.get(key)!.text}`);
    return `rows ${shown.join(',')}${keys.length > command.rowsMax ? ' more' : ''}`;
  }

  #put(command: Only<'put'>): string {
    const old = this.held.get(command.key);
    const previous = this.#text(command.key);
    const holds = command.when.kind === 'always' || (command.when.kind === 'present') === (old !== undefined);
    if (holds) {
      this.held.set(command.key, { text: textOfBytes(command.value), expiresAtMs: this.#moment(command.expiry, old) });
    }
    if (command.returnPrevious) return previous;
    return holds ? 'ok' : 'notDone';
  }

  #increment({ key, by }: Only<'increment'>): string {
    const before = this.held.get(key);
    if (before !== undefined && !/^(0|-?[1-9]\d*)$/.test(before.text)) return 'error notAnInteger';
    if (!fits(BigInt(before?.text ?? 0))) return 'error notAnInteger';
    const sum = BigInt(before?.text ?? 0) + BigInt(by);
    if (!fits(sum)) return 'error overflow';
    this.held.set(key, { text: String(sum), expiresAtMs: before?.expiresAtMs ?? Infinity });
    return `integer ${sum}`;
  }

  #write(key: string, offset: number, text: string): string {
    const before = this.held.get(key);
    const old = (before?.text ?? '').padEnd(offset, '\0');
    const whole = old.slice(0, offset) + text + old.slice(offset + text.length);
    this.held.set(key, { text: whole, expiresAtMs: before?.expiresAtMs ?? Infinity });
    return `integer ${whole.length}`;
  }

  #setExpiry({ key, expiry, when }: Only<'setExpiry'>): string {
    const held = this.held.get(key);
    if (held === undefined) return 'integer 0';
    const old = held.expiresAtMs;
    const next = this.#moment(expiry, held);
    const holds = mayMove(when, old, next);
    if (holds) this.#expire(key, next);
    return `integer ${holds ? 1 : 0}`;
  }

  #rename({ key, to, whenAbsent }: Only<'rename'>): string {
    const held = this.held.get(key);
    if (held === undefined) return 'missing';
    if (whenAbsent && this.held.has(to)) return 'notDone';
    this.held.delete(key);
    this.held.set(to, held);
    return 'ok';
  }

  #expire(key: string, expiresAtMs: number): void {
    const held = this.held.get(key);
    if (held !== undefined) this.held.set(key, { text: held.text, expiresAtMs });
  }

  #moment(expiry: Expiry, old: Held | undefined): number {
    return momentOf(expiry, this.nowMs, old?.expiresAtMs ?? Infinity);
  }
}

function fits(value: bigint): boolean {
  return value >= -(2n ** 63n) && value < 2n ** 63n;
}

/** An answer in the form of the model. */
function told(answer: Answer): string {
  switch (answer.kind) {
    case 'ok':
    case 'notDone':
    case 'missing':
    case 'conflict':
      return answer.kind;
    case 'value':
      return `value ${textOfBytes(answer.value)}`;
    case 'integer':
      return `integer ${answer.value}`;
    case 'many':
      return `many ${answer.answers.map(told).join(',')}`;
    case 'executed':
      return answer.answers.map(told).join(' | ');
    case 'rows': {
      const rows = answer.rows.map(({ key, value }) => `${key}=${textOfBytes(value)}`);
      return `rows ${rows.join(',')}${answer.more ? ' more' : ''}`;
    }
    case 'error':
      return `error ${answer.problem}`;
    case 'lifetime':
    case 'versions':
    case 'outcome':
    case 'voted':
    case 'changes':
    case 'flags':
    case 'elements':
    case 'type':
    case 'contents':
    case 'arranged':
    case 'declined':
    case 'score':
    case 'rank':
    case 'popped':
    case 'reserved':
      return JSON.stringify(answer);
    default:
      return unreachable(answer);
  }
}

const anyStep = fc.record({ passMs: fc.nat(20), isTransaction: fc.boolean(), commands: fc.array(anyCommand) });

test('every command has the same effect as on a map of strings', async () => {
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 20 }), (steps) => {
      const state = new LoggedState();
      const model = new Model();
      for (const { passMs, isTransaction, commands } of steps) {
        state.timeMs += passMs;
        model.nowMs += passMs;
        const expected = commands.map((command) => model.run(command as SimpleCommand));
        if (isTransaction) {
          const whole: Command = { kind: 'transaction', checks: [], ranges: [], commands: commands as SimpleCommand[] };
          expect(told(state.run(whole))).toBe(expected.join(' | '));
        } else {
          expect(commands.map((command) => told(state.run(command)))).toEqual(expected);
        }
        state.apply([]);
        model.run({ kind: 'getMany', keys: [] });
        expect(state.state.size.keys).toBe(model.held.size);
      }
    }),
    { numRuns: 500 },
  );
});
