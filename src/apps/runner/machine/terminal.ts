/** Pseudo-terminals for commands. Node cannot open one, so `script` of util-linux does. */
import { existsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { shellWord } from '../../../foundation/base/index.ts';

export interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

export interface TerminalRequest extends TerminalSize {
  /** The value of `TERM`. */
  readonly type: string;
}

const program = '/usr/bin/script';

/** The `script` of other systems needs a terminal itself. */
export function canOpenTerminal(): boolean {
  return process.platform === 'linux' && existsSync(program);
}

/** The terminal of one command. */
export class Terminal {
  readonly type: string;
  /** Lines of `ROWS COLUMNS`. The process of `around` reads them from its descriptor 3. */
  readonly sizes = new PassThrough();
  #size: TerminalSize;

  constructor({ type, ...size }: TerminalRequest) {
    this.type = type;
    this.#size = size;
  }

  resize(size: TerminalSize): void {
    const isSame = size.columns === this.#size.columns && size.rows === this.#size.rows;
    if (isSame || this.sizes.writableNeedDrain) return;

    this.#size = size;
    this.sizes.write(`${size.rows} ${size.columns}\n`);
  }

  /** Returns the words that run a command with this terminal as its input and output, and exit with its code. */
  around(words: readonly string[]): readonly string[] {
    // The loop is in the background of an interactive shell, and ends by the hang-up of the terminal.
    const script = [
      `/bin/stty rows ${this.#size.rows} cols ${this.#size.columns}`,
      `(trap '' TTOU TSTP; while read -r rows cols; do /bin/stty rows $rows cols $cols < /dev/tty; done <&3) &`,
      `exec ${words.map(shellWord).join(' ')} 3<&-`,
    ];

    return [
      '/usr/bin/env',
      'SHELL=/bin/sh',
      program,
      '--quiet',
      '--return',
      '--command',
      script.join('\n'),
      '/dev/null',
    ];
  }
}
