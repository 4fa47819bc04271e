import type { ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { IntMap } from '../../../foundation/base/index.ts';
import { listen } from '../links/index.ts';
import { closeMsMax, drainPollMs, lingerMs } from './limits.ts';
import { abortResponse, disableKeepAlive } from './response.ts';

interface OpenResponse {
  readonly response: ServerResponse;
  /** A relaying ingress retries the request elsewhere if the response is aborted. */
  readonly isRepeated: boolean;
}

/** The listening ports and their open responses, for graceful shutdown. */
export class Listeners {
  readonly #servers: Server[] = [];
  readonly #responses = new IntMap<OpenResponse>();
  #adopted = 0;
  #lastNumber = 0;
  #isClosing = false;

  open(server: Server, host: string, port: number): Promise<string> {
    this.#servers.push(server);
    return listen(server, host, port);
  }

  /** Lets a server handle a connection that it has not accepted itself. */
  adopt(server: Server, socket: Socket): void {
    this.#adopted++;
    socket.once('close', () => this.#adopted--);
    server.emit('connection', socket);
  }

  begin(response: ServerResponse, isRepeated: boolean): void {
    const number = ++this.#lastNumber;
    this.#responses.set(number, { response, isRepeated });
    response.on('close', () => this.#responses.delete(number));
    if (this.#isClosing) this.#finishEarly(response, isRepeated);
  }

  /** Instances have no store once their peer has exited, so a response from now on may be only an error. */
  #finishEarly(response: ServerResponse, isRepeated: boolean): void {
    if (isRepeated && !response.headersSent) abortResponse(response);
    else disableKeepAlive(response);
  }

  /**
   * Stops accepting connections, and waits for open responses. A request that is already under way on an open
   * connection is served too, as the last one there. So only idle connections remain at the end.
   */
  async close(): Promise<void> {
    const beganMs = performance.now();
    this.#isClosing = true;
    for (const { response, isRepeated } of this.#responses.values()) this.#finishEarly(response, isRepeated);

    let open = this.#servers.length;
    for (const server of this.#servers) server.close(() => open--);
    while (open + this.#adopted > 0 && performance.now() - beganMs < (this.#responses.size > 0 ? closeMsMax : lingerMs))
      await pause(drainPollMs);
  }
}
