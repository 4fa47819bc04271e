import type { RequestListener } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { type Context, Hono, type MiddlewareHandler } from 'hono';
import { HTTPException } from 'hono/http-exception';
import { matchedRoutes } from 'hono/route';
import { type AllowedHosts, originProblem } from '../../../management/httpApi/client/index.ts';
import { otherSystemStatus, systemHeader } from '../../../management/httpApi/index.ts';
import { accessControl, mustHaveToken, type Operation, type PeerServices, parseInput, reply } from '../http/index.ts';
import { operations } from '../operations/index.ts';
import { bodyLimit } from './bodyLimit.ts';
import { isReport, outputFilter } from './outputFilter.ts';
import { requestForwarding } from './requestForwarding.ts';

const byRoute = new Map<string, Operation>(operations.map((operation) => [operation.route, operation]));

/** Returns the handler of the page and the HTTP interface. */
export function requestListener(peer: PeerServices, own: AllowedHosts): RequestListener {
  // Load balancers may use HTTP 1.0, which has no host header.
  // The program that embeds this peer keeps its own global `Request` and `Response`.
  return getRequestListener(routes(peer, own).fetch, { hostname: 'localhost', overrideGlobalObjects: false });
}

/** Derives the routes from the table of operations. */
export function routes(peer: PeerServices, own: AllowedHosts): Hono {
  const app = new Hono();
  app.use(async (context, next) => {
    const { req } = context;
    // No browser adds a token by itself.
    if (peer.security !== undefined && mustHaveToken(context)) return next();

    const reason = originProblem(req.method, (name) => req.header(name), own);
    return reason === undefined ? next() : reply(reason, 403);
  });

  if (peer.security !== undefined) app.use(accessControl(peer.security, operationOf));
  app.use(systemCheck(peer));
  for (const operation of operations) {
    const [method = '', path = ''] = operation.route.split(' ');
    if (operation.needsDeployKey) app.on(method, path, deployKeyCheck(peer));
    if (operation.bodyBytesMax !== undefined) app.on(method, path, bodyLimit({ maxSize: operation.bodyBytesMax }));
    if (peer.security !== undefined && isReport(operation)) app.on(method, path, outputFilter);
    if (operation.isForwardable) app.on(method, path, requestForwarding(peer, operation));

    app.on(method, path, async (context) => {
      keepParameters(context);

      const input = parseInput(operation, (name) => context.req.query(name));
      if (!input.ok) return reply(input.error, 400);
      const response = await operation.run(peer, input.value, context);
      // The next status must show the change.
      if (method === 'POST' && !operation.keepsStatus) peer.status.clear();
      return response;
    });
  }

  return app.onError(failureReply).notFound(notFound);
}

/** Hono forgets the parameters of the path when the handler returns, but a streamed response reads them later. */
function keepParameters({ req }: Context): void {
  const parameters: Record<string, string> = req.param();

  req.param = ((name?: string) => (name === undefined ? parameters : parameters[name])) as typeof req.param;
}

/** Returns the operation that will handle a request. */
function operationOf(context: Context): Operation | undefined {
  const route = matchedRoutes(context).find(({ method }) => method !== 'ALL');
  return route && byRoute.get(`${route.method} ${route.path}`);
}

function systemCheck(peer: PeerServices): MiddlewareHandler {
  return async (context, next) => {
    const systemId = peer.systemId();
    if (systemId === '') return next();
    if ((context.req.header(systemHeader) ?? systemId) !== systemId)
      return reply('Another system answers at this address.', otherSystemStatus);
    await next();
    context.res.headers.set(systemHeader, systemId);
  };
}

function deployKeyCheck({ apps }: PeerServices): MiddlewareHandler {
  return async ({ req }, next) => {
    const refusal = await apps.refusalOf(req.header('x-deploy-key'));
    return refusal === undefined ? next() : reply(refusal.text, refusal.status);
  };
}

function needsPost(path: string): boolean {
  const given = `POST ${path}`.split('/');
  const matches = (parts: readonly string[]): boolean =>
    parts.length === given.length && parts.every((part, i) => part.startsWith(':') || part === given[i]);

  return operations.some(({ route }) => matches(route.split('/')));
}

function notFound({ req: { method, path } }: Context): Response {
  if (method === 'GET' && needsPost(path)) return reply(`${path} changes the system: use POST.`, 405);
  const paths = operations.flatMap(({ route, summary }) => (summary && /^GET ([^:]+)$/.exec(route)?.[1]) || []);
  return reply(`There is nothing at ${path}. Try ${paths.join(', ')}.`, 404);
}

/** Some errors have only a name. */
function failureReply(error: Error): Response {
  if (error instanceof HTTPException && error.status === 413)
    return reply('The request is larger than the peer accepts. Nothing was changed.', 413);
  return reply(`The peer cannot answer now: ${error.message || error.name}.`, 503);
}
