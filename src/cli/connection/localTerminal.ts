import { terminalSilenceMsMax, terminalTypePattern } from '../../management/httpApi/index.ts';
import { terminalPresenceMs } from '../core/limits.ts';

const { stdin, stdout } = process;
/** For terminals that do not tell their size. */
const usualSize = '80x24';

/** The terminal of this process, while a remote command uses it. */
export class LocalTerminal {
  #report = (): void => undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Ctrl-C goes to the command, so nothing else would end the wait for a lost peer. */
  #silence: NodeJS.Timeout | undefined;

  /** Returns undefined unless both input and output are a terminal. */
  static find(): LocalTerminal | undefined {
    return stdin.isTTY && stdout.isTTY ? new LocalTerminal() : undefined;
  }

  /** The parameters with which a command gets a terminal like this one. */
  get parameters(): Readonly<Record<string, string>> {
    const term = terminalTypePattern.exec(process.env['TERM'] ?? '')?.[0];
    return { size: this.#size, ...(term !== undefined && { term }) };
  }

  /** From now on each key goes to the command, also Ctrl-C. `report` gets the size regularly, and after a change. */
  begin(report: (size: string) => Promise<Response>, onSilence: () => void): void {
    let last: Promise<unknown> = Promise.resolve();
    this.#silence = setTimeout(onSilence, terminalSilenceMsMax);

    const send = async (): Promise<void> => {
      await (await report(this.#size)).text();
      this.#silence?.refresh();
    };

    // Two reports must not overtake each other.
    this.#report = () => {
      last = last.then(send).catch(() => undefined);
    };

    stdin.setRawMode(true);
    stdout.on('resize', this.#report);
    this.#timer = setInterval(this.#report, terminalPresenceMs);
    this.#report();
  }

  end(): void {
    clearInterval(this.#timer);
    clearTimeout(this.#silence);
    this.#silence = undefined;
    stdout.off('resize', this.#report);
    if (stdin.isRaw) stdin.setRawMode(false);
  }

  get #size(): string {
    return stdout.columns > 0 && stdout.rows > 0 ? `${stdout.columns}x${stdout.rows}` : usualSize;
  }
}
