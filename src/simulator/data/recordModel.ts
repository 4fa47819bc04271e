import type { Bytes, Key } from '../../foundation/base/index.ts';
import type { Answer, ChangeRow, Command, SimpleAnswer } from '../../store/command/index.ts';
import type { RecordRef } from '../../store/records/index.ts';

interface Row {
  readonly value: Bytes;
  readonly version: number;
  readonly expiresAtMs: number;
}

/** The store as one linearizable map, with the commands that the records of databases need. */
export class RecordModel {
  readonly #rows = new Map<Key, Row>();
  /** The index of a change is its place in this list. */
  readonly #changes: ChangeRow[] = [];
  #version = 0;

  read<T>({ key, codec }: RecordRef<T>): T | undefined {
    const row = this.#rows.get(key);
    return row && codec.decode(row.value);
  }

  execute(command: Command, nowMs: number): Answer {
    for (const [key, { expiresAtMs }] of this.#rows) if (expiresAtMs <= nowMs) this.#write(key, undefined);
    if (command.kind === 'changes') return this.#changesAfter(command);
    if (command.kind !== 'transaction') return this.#execute(command, nowMs);
    if (command.checks.some(({ key, version }) => (this.#rows.get(key)?.version ?? 0) !== version))
      return { kind: 'notDone' };

    return {
      kind: 'executed',
      answers: command.commands.map((one) => this.#execute(one, nowMs)),
      version: this.#version,
    };
  }

  #write(key: Key, row: Row | undefined): void {
    if (row === undefined) this.#rows.delete(key);
    else this.#rows.set(key, row);
    const change = {
      kind: row === undefined ? 'delete' : 'put',
      key,
      value: row?.value,
      expiresAtMs: undefined,
    } as const;
    this.#changes.push({ ...change, index: this.#changes.length, offset: 0, version: this.#version });
  }

  #changesAfter({ from, to, since }: Command & { readonly kind: 'changes' }): Answer {
    const next = { index: this.#changes.length, offset: 0 };
    const changes = this.#changes.slice((since ?? next).index).filter(({ key }) => key >= from && key < to!);
    return { kind: 'changes', from, to, changes, next, missed: false };
  }

  #execute(command: Command, nowMs: number): SimpleAnswer {
    const version = ++this.#version;
    switch (command.kind) {
      case 'put': {
        const { key, value, expiry } = command;
        const expiresAtMs = expiry.kind === 'after' ? nowMs + expiry.afterMs : Number.POSITIVE_INFINITY;
        this.#write(key, { value, version, expiresAtMs });
        return { kind: 'ok', version };
      }
      case 'delete':
        for (const key of command.keys) this.#write(key, undefined);
        return { kind: 'ok', version };
      case 'range': {
        const found = [...this.#rows].filter(([key]) => key >= command.from && key < command.to!);
        return { kind: 'rows', rows: found.map(([key, row]) => ({ key, ...row })), more: false };
      }
      case 'getMany':
        return { kind: 'many', answers: command.keys.map(() => ({ kind: 'missing' })) };
      default:
        // The log of decisions is not kept.
        return { kind: 'missing' };
    }
  }
}
