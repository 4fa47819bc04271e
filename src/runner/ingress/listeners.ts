import type { ServerResponse } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { closeMsMax, drainPollMs, lingerMs } from '../limits.ts';
import { abortResponse, disableKeepAlive } from './response.ts';

/** Returns the address. */
export function listen(server: Server, host: string, port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    server.on('error', reject);
    server.listen(port, host, () => resolve(`${host}:${(server.address() as AddressInfo).port}`));
  });
}

/** The ports at which requests from outside arrive, and the answers that are not complete. */
export class Listeners {
  readonly #servers: Server[] = [];
  /** Each with whether another ingress waits for it, which sends the request elsewhere if it breaks. */
  readonly #responses = new Map<ServerResponse, boolean>();
  #isClosing = false;

  open(server: Server, host: string, port: number): Promise<string> {
    this.#servers.push(server);
    return listen(server, host, port);
  }

  begin(response: ServerResponse, isRepeated: boolean): void {
    this.#responses.set(response, isRepeated);
    response.once('close', () => this.#responses.delete(response));
    if (this.#isClosing) this.#finishEarly(response, isRepeated);
  }

  /** Without their peer instances have no store: what they answer now may only say that. */
  #finishEarly(response: ServerResponse, isRepeated: boolean): void {
    if (isRepeated && !response.headersSent) abortResponse(response);
    else disableKeepAlive(response);
  }

  /**
   * Takes no new connections, and waits for the answers. On an open connection the next request may be under way: it is
   * answered too, as the last one there. So only connections that nobody uses are left in the end.
   */
  async close(): Promise<void> {
    const beganMs = performance.now();
    this.#isClosing = true;
    for (const [response, isRepeated] of this.#responses) this.#finishEarly(response, isRepeated);
    let open = this.#servers.length;
    for (const server of this.#servers) server.close(() => open--);
    while (open > 0 && performance.now() - beganMs < (this.#responses.size > 0 ? closeMsMax : lingerMs))
      await pause(drainPollMs);
  }
}
