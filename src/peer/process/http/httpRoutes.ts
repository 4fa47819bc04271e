import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { RequestListener } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { type Context, Hono } from 'hono';
import { HTTPException } from 'hono/http-exception';
import { type AllowedHosts, originProblem } from '../../../httpApi/client/index.ts';
import { otherSystemStatus, type StatusReport, systemHeader } from '../../../httpApi/index.ts';
import type { LeaveOutcome } from '../leaveOutcome.ts';
import type { LoopAdmin } from '../loops/loopAdmin.ts';
import type { Reflection } from '../reflection.ts';
import { addAccessRoutes, type HttpSecurity } from './access/accessRoutes.ts';
import { addAccess, usableKeys } from './access/httpAccess.ts';
import { withUsableKeys } from './access/visibleStatus.ts';
import { type AppPeer, addAppRoutes } from './apps/appRoutes.ts';
import { CachedReport } from './cachedReport.ts';
import { addCellRoutes, type CellReporter } from './cellRoutes.ts';
import { addComponentRoutes } from './componentRoutes.ts';
import { addLoopRoutes } from './loopRoutes.ts';
import { addArrangementRoutes, type MemberAdmin } from './memberRoutes.ts';
import { metricsOf } from './metrics.ts';
import { contentTypes, pageFiles } from './pageFiles.ts';
import { withoutHidden } from './peerReports.ts';
import { addPolicyRoutes, type PolicyPeer } from './policyRoutes.ts';
import { reasonNotReady } from './readiness.ts';
import { addRecordRoutes, type RecordPeer } from './recordRoutes.ts';
import { addDegreeRoutes, type ReplicationAdmin } from './replicationRoutes.ts';
import { addBorderRoutes, type SplitMergeAdmin } from './splitMergeRoutes.ts';

/** What the HTTP server needs from its peer. */
export interface Reporter
  extends MemberAdmin,
    SplitMergeAdmin,
    CellReporter,
    ReplicationAdmin,
    PolicyPeer,
    RecordPeer,
    AppPeer {
  readonly loopAdmin: LoopAdmin;
  report(): Promise<StatusReport>;
  /** Empty until the peer has joined a system. */
  readonly systemId: string;
  readonly reflection: Reflection;
  /** Missing in a system without passwords. */
  readonly security: HttpSecurity | undefined;
  /** Makes the peer leave. Resolves when it has left, after a timeout, or if it cannot leave. */
  leave(): Promise<LeaveOutcome>;
}

const page = new URL('../../../web/dashboard/', import.meta.url);

/** Paths that only take POST. */
const changes = new Set(['/leave', '/split', '/merge', '/move', '/lead', '/invitations', '/expel']);

const departures = {
  left: { text: 'The peer has left. You can delete its folder.', code: 200 },
  'not yet': {
    text: 'The peer is still moving its data to other peers. Run this again later; selfman status shows the progress.',
    code: 503,
  },
  alone: {
    text: 'There is no other peer to take over the data. Start another peer first, or stop this one instead.',
    code: 409,
  },
} as const satisfies Readonly<Record<LeaveOutcome, object>>;

/**
 * Handles requests for the page and the HTTP API. `/health` says whether the process answers, `/ready` whether it can
 * serve clients.
 */
export function answersOf(reporter: Reporter, own: AllowedHosts): RequestListener {
  // Load balancers may use HTTP 1.0, which has no host header.
  // The program that embeds this peer keeps its own global `Request` and `Response`.
  return getRequestListener(routes(reporter, own).fetch, { hostname: 'localhost', overrideGlobalObjects: false });
}

/** Also for the test that lists who may use which route. */
export function routes(reporter: Reporter, own: AllowedHosts): Hono {
  const app = new Hono();
  const shared = new CachedReport(() => reporter.report());
  app.use(async (context, next) => {
    const reason = originProblem(context.req.method, (name) => context.req.header(name), own);
    return reason === undefined ? next() : context.text(`${reason}\n`, 403);
  });
  addAccess(app, reporter.security);
  addSystemCheck(app, reporter);
  app.use(async ({ req }, next) => {
    await next();
    // The next status must show the change.
    if (req.method === 'POST') shared.forget();
  });
  addPageRoutes(app);
  addAccessRoutes(app, reporter.security);
  app.get('/health', (context) => context.text('alive\n'));
  app.get('/status', async (context) => {
    const report = withUsableKeys(await shared.get(), usableKeys(context));
    return context.json(context.req.query('all') === undefined ? withoutHidden(report) : report);
  });
  addComponentRoutes(app, reporter.reflection);
  app.get('/ready', async (context) => {
    const reason = reasonNotReady(await shared.get());
    return reason === undefined ? context.text('ready\n') : context.text(`not ready: ${reason}\n`, 503);
  });
  app.get('/metrics', async (context) => {
    const { type, text } = await metricsOf(withoutHidden(await shared.get()), await reporter.apps.metrics());
    return context.body(text, 200, { 'content-type': type });
  });
  app.post('/leave', async (context) => {
    const { text, code } = departures[await reporter.leave()];
    return context.text(`${text}\n`, code);
  });
  addBorderRoutes(app, reporter);
  addCellRoutes(app, reporter);
  addDegreeRoutes(app, reporter, () => reporter.loopAdmin.replicas());
  addPolicyRoutes(app, reporter);
  addRecordRoutes(app, reporter);
  addArrangementRoutes(app, reporter);
  addLoopRoutes(app, reporter.loopAdmin);
  addAppRoutes(app, reporter);
  app.onError(failureText);
  app.notFound((context) => {
    const { method, path } = context.req;
    if (method === 'GET' && changes.has(path)) return context.text(`${path} changes the system: use POST.\n`, 405);
    return context.text(
      `There is nothing at ${path}. Try /, /status, /components, /metrics, /health, /ready, /replicas, /policy, /loops, /decisions, /apps, /certificates, /audit, /backup or /watch.\n`,
      404,
    );
  });
  return app;
}

function addPageRoutes(app: Hono): void {
  for (const [path, name] of Object.entries(pageFiles)) {
    const file = new URL(name, page);
    const type = contentTypes[name.slice(name.lastIndexOf('.') + 1) as keyof typeof contentTypes];
    app.get(path, async (context) =>
      existsSync(file)
        ? context.body(await readFile(file), 200, { 'content-type': type })
        : context.text('This program was bundled without the page. Open the page of another peer, or /status.\n', 404),
    );
  }
}

function addSystemCheck(app: Hono, reporter: Pick<Reporter, 'systemId'>): void {
  app.use(async (context, next) => {
    const { systemId } = reporter;
    if (systemId === '') return next();
    if ((context.req.header(systemHeader) ?? systemId) !== systemId)
      return context.text('Another system answers at this address.\n', otherSystemStatus);
    await next();
    context.res.headers.set(systemHeader, systemId);
  });
}

/** What a client is told when a request fails. Some errors have a name alone. */
function failureText(error: Error, context: Context): Response {
  if (error instanceof HTTPException && error.status === 413)
    return context.text('The request is larger than the peer accepts. Nothing was changed.\n', 413);
  return context.text(`The peer cannot answer now: ${error.message || error.name}.\n`, 503);
}
