import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createAdaptorServer } from '@hono/node-server';
import { Hono } from 'hono';
import { Exit } from '../core/exit.ts';
import { portMax } from '../core/limits.ts';

const host = '127.0.0.1';
const dist = new URL('../../', import.meta.url);

/** The files that are served: the pages, and the modules that they run. */
export const served =
  /^\/(?:foundation|store|management|redis|apps|sdk|video|peer|simulator|web)\/[\w/]+\.(js|css|html)$/;
const types: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  css: 'text/css; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
};

/** `index` shows a system with its store, `rings` only rings. */
export type Page = 'index' | 'rings';

/** Serves the page of the simulator until a signal arrives. The simulation runs in the browser. */
export async function serveViewer(page: Page, port: number, seed: number): Promise<void> {
  if (port > portMax) throw new Exit(2, `Invalid --port ${port}. Use 1 to ${portMax}, or 0 for any free port.`);

  const server = createAdaptorServer({ fetch: routes().fetch }) as Server;
  await listen(server, port);

  const taken = (server.address() as AddressInfo).port;
  console.log(`The simulator is at http://${host}:${taken}/web/simulator/${page}.html?seed=${seed}`);
  console.log('Stop with Ctrl-C.');
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve());
  });

  server.close();
  server.closeAllConnections();
}

function routes(): Hono {
  const app = new Hono();
  app.get('/', (context) => context.redirect('/web/simulator/index.html'));
  app.get('*', async (context, next) => {
    const type = types[served.exec(context.req.path)?.[1] ?? ''];
    if (type === undefined) return next();
    const body = await readFile(new URL(`.${context.req.path}`, dist)).catch(() => undefined);
    return body === undefined ? next() : context.body(body, 200, { 'content-type': type });
  });

  app.notFound((context) => context.text(`There is nothing at ${context.req.path}. The page is at /.\n`, 404));
  return app;
}

function listen(server: Server, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      const reason = error.code === 'EADDRINUSE' ? 'is in use by another program' : `cannot be used: ${error.message}`;
      reject(new Exit(1, `Port ${port} ${reason}. Choose another one with --port.`));
    });
    server.listen({ host, port }, resolve);
  });
}
