import { createServer } from 'node:http';
import type { Alert, History } from './history.ts';
import { tell } from './timeline.ts';

/** A program of the application exits at once, responds to writes with 500, or takes long. */
export type Defect =
  | `migration ${'is slow' | 'hangs'}`
  | `${'web' | 'files' | 'worker' | 'report'} exits`
  | `${'web' | 'files'} fails`
  | `web exits on ${string}`;

/** A server outside the system. It receives alerts and the results of background work, and hands out defects. */
export class Outside {
  readonly defects = new Set<Defect>();
  readonly deliveredTasks = new Set<string>();
  lastTaskMs = 0;
  lastReportMs = 0;
  readonly #history: History;

  constructor(history: History) {
    this.#history = history;
  }

  listen(path: string): void {
    // A paused program must find its connection still open.
    const server = createServer({ keepAliveTimeout: 0, requestTimeout: 0 }, (request, response) => {
      let body = '';

      request.on('data', (chunk) => (body += chunk));
      request.on('end', () => {
        this.#onRequest(request.url!, body);
        response.end(JSON.stringify([...this.defects]));
      });
    });

    server.listen(path);
  }

  #onRequest(path: string, body: string): void {
    const atMs = performance.now();

    if (path === '/reports') this.lastReportMs = atMs;

    if (path === '/tasks') {
      this.deliveredTasks.add(body);
      this.lastTaskMs = atMs;
    }

    if (path === '/alerts') {
      const { id, status, peer, text }: Alert = JSON.parse(body);

      // The result of an update is a single message, which is never resolved.
      if (!id.startsWith('update-result/')) this.#history.alerts.push({ atMs, id, status, peer, text });
      tell('alert', `${id} ${status}, from ${peer}`);
    }
  }
}
