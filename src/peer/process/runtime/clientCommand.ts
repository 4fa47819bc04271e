import type { CommandReport, PeerMessage, TerminalSize } from '../../../apps/runner/index.ts';
import { terminalSilenceMsMax } from '../../../management/httpApi/index.ts';
import { terminalInputBytesMax, unreadInputsMax } from '../core/limits.ts';
import type { Client } from './runnerProcess.ts';

/** `busy`: earlier input is unread. `too much`: beyond the limit of a terminal. */
export type InputOutcome = 'read' | 'ended' | 'busy' | 'too much';

/** A command in the runner, whose client waits at this peer. */
export class ClientCommand {
  readonly app: string;
  /** Resolves with the exit code. */
  readonly code: Promise<number>;
  readonly #id: string;
  readonly #client: Client;
  readonly #send: (message: PeerMessage) => void;
  /** Neither the network nor SSH reports a client that has vanished while its shell waits. */
  readonly #silence: NodeJS.Timeout | undefined;
  /** Callbacks for when it has read a piece of input, the oldest first. */
  readonly #readers: (() => void)[] = [];
  #onExit = (_code: number): void => undefined;
  #hasEnded = false;
  #inputBytes = 0;

  /** The runner has got the command already. */
  constructor(app: string, id: string, client: Client, send: (message: PeerMessage) => void) {
    this.app = app;
    this.#id = id;
    this.#client = client;
    this.#send = (message) => this.#hasEnded || send(message);
    this.code = new Promise((resolve) => {
      this.#onExit = resolve;
    });

    const stop = (): void => this.#send({ kind: 'left', id });
    this.#silence = client.terminal && setTimeout(stop, terminalSilenceMsMax).unref();
    client.left.addEventListener('abort', stop);
    if (client.left.aborted) stop();
  }

  onReport({ output, hasRead, code }: CommandReport): void {
    if (output !== undefined) void this.#client.print(output).then(() => this.#send({ kind: 'taken', id: this.#id }));
    if (hasRead) this.#readers.shift()?.();
    if (code === undefined) return;

    this.#hasEnded = true;
    clearTimeout(this.#silence);
    for (const resolve of this.#readers) resolve();
    this.#onExit(code);
  }

  /** Sends input; no bytes mean its end. Resolves when the command has read it, unless it is refused. */
  async read(bytes: Uint8Array): Promise<InputOutcome> {
    if (this.#hasEnded) return 'ended';
    if (this.#readers.length >= unreadInputsMax) return 'busy';

    this.#inputBytes += bytes.length;
    if (this.#client.terminal !== undefined && this.#inputBytes > terminalInputBytesMax) return 'too much';

    const read = new Promise<void>((resolve) => this.#readers.push(resolve));
    this.#send({ kind: 'input', id: this.#id, bytes: Buffer.from(bytes).toString('base64') });

    await read;
    return this.#hasEnded ? 'ended' : 'read';
  }

  /** The client is still there. */
  onTerminal(size: TerminalSize | undefined): void {
    this.#silence?.refresh();
    if (size !== undefined) this.#send({ kind: 'resize', id: this.#id, ...size });
  }
}
