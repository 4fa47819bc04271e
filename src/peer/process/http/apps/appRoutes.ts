import type { Context, Hono, MiddlewareHandler } from 'hono';
import { z } from 'zod';
import type { Result } from '../../../../base/index.ts';
import { appNamePattern, countAdvice, parseCount, planSchema } from '../../../../hosting/document/index.ts';
import { releaseBytesMax } from '../../../../hosting/index.ts';
import type { Output } from '../../../../runner/index.ts';
import type { AppAdmin, AppChange, Changed } from '../../hosting/appAdmin.ts';
import type { HostedApps } from '../../hosting/hostedApps.ts';
import { bodyLimit } from '../access/bodyLimit.ts';
import { isAdmin, requesterOf } from '../access/httpAccess.ts';
import { addCertificateRoutes } from './certificateRoutes.ts';
import { lines } from './lineStream.ts';
import { uploadFormIn } from './uploadForm.ts';

/** What the routes for applications need of their peer. */
export interface AppPeer {
  readonly apps: HostedApps;
}

type ChangeOf = (admin: AppAdmin, name: string, context: Context) => Promise<Result<Changed, string>>;

const changes: readonly AppChange[] = ['start', 'stop', 'restart'];
const formBytesMax = releaseBytesMax + 1_048_576;
const secretsBytesMax = 1_048_576;
const inputBytesMax = 1_048_576;
/** The values of secrets by their names; null removes one. */
const secretsSchema = z.record(
  z.string(),
  z
    .string()
    .nullable()
    .transform((value) => value ?? undefined),
);

/**
 * `GET /apps` lists applications, with what runs of them. `PUT /apps/NAME` deploys a form with the fields `plan`, `build`
 * and `files`, and answers with lines (`DeployLine`). `POST /apps/NAME/start`, `/stop`, `/restart`, `/rollback?to=NUMBER`,
 * `/scale?service=NAME&instances=RANGE` and `/secrets` change one, `DELETE /apps/NAME` removes it. `POST
 * /apps/NAME/run?command=COMMAND` runs a command, with `&input` one that reads from `POST /apps/NAME/input?id=ID`: an
 * empty body ends the input. `GET /apps/NAME/logs?lines=NUMBER` lists the logs on this peer
 * (`LogReport`), and `GET /apps/NAME/ID/log` is what an instance or a run on it has printed, `?from=BYTES` without its
 * beginning.
 */
export function addAppRoutes(app: Hono, peer: AppPeer): void {
  const { apps } = peer;
  // What runs on the peers can read more than most programs that reach this port may.
  const checkKey: MiddlewareHandler = async (context, next) => {
    const isChange = !['GET', 'HEAD'].includes(context.req.method);
    const refusal = isChange ? await apps.refusalOf(context.req.header('x-deploy-key')) : undefined;
    return refusal === undefined ? next() : context.text(refusal.text, refusal.status);
  };
  app.use('/certificates/*', checkKey);
  addCertificateRoutes(app, peer);
  app.get('/apps', async (context) => {
    const found = await apps.list();
    return found.ok ? context.json(found.value) : context.text(`Cannot list the applications: ${found.error}.\n`, 503);
  });
  app.get('/apps/:name/logs', async (context) => {
    const lines = Number(context.req.query('lines') ?? '0');
    return context.json((await apps.logs?.list(context.req.param('name'), lines)) ?? []);
  });
  app.get('/apps/:name/:id/log', (context) => {
    const log = apps.logs?.read(context.req.param('name'), context.req.param('id'));
    if (log === undefined) return context.text('There is no such log here.\n', 404);
    return context.body(new Uint8Array(log.subarray(Number(context.req.query('from') ?? '0'))));
  });
  app.use('/apps/:name/*', checkKey);
  app.put('/apps/:name', bodyLimit({ maxSize: formBytesMax }), (context) => deploy(context, apps));
  addChangeRoutes(app, apps);
  app.post('/apps/:name/run', (context) => run(context, apps));
  app.post('/apps/:name/input', bodyLimit({ maxSize: inputBytesMax }), async ({ req, body, text }) => {
    const isReading = await apps.read(req.query('id') ?? '', new Uint8Array(await req.arrayBuffer()));
    return isReading ? body(null, 204) : text('The command has ended.\n', 404);
  });
}

function addChangeRoutes(app: Hono, apps: HostedApps): void {
  const route = (path: string, change: ChangeOf): void => {
    app.post(`/apps/:name/${path}`, async (context) => answerTo(context, apps, change));
  };
  for (const what of changes) route(what, (admin, name) => admin.change(name, what));
  route('rollback', (admin, name, context) => {
    const to = context.req.query('to');
    return admin.rollback(name, to ? Number(to) : undefined, requesterOf(context));
  });
  app.use('/apps/:name/secrets', bodyLimit({ maxSize: secretsBytesMax }));
  route('secrets', async (admin, name, { req }) => {
    const values = secretsSchema.safeParse(valueIn(await req.text()));
    if (!values.success) return { ok: false, error: 'the body is no JSON object with a text or null for each name' };
    const binary = Object.keys(values.data).find((secret) => values.data[secret]?.includes('\0'));
    if (binary !== undefined) return { ok: false, error: `${binary} has a zero byte, which no variable can hold` };
    return admin.setSecrets(name, values.data);
  });
  route('scale', async (admin, name, { req }) => {
    const count = parseCount(req.query('instances') ?? '');
    if (count === undefined)
      return { ok: false, error: `${countAdvice.charAt(0).toLowerCase()}${countAdvice.slice(1, -1)}` };
    return admin.scale(name, req.query('service') ?? '', count);
  });
  app.delete('/apps/:name', async (context) => answerTo(context, apps, (admin, name) => admin.remove(name)));
}

async function answerTo(context: Context, apps: HostedApps, change: ChangeOf): Promise<Response> {
  if (apps.admin === undefined) return context.text('The peer is starting.\n', 503);
  const done = await change(apps.admin, context.req.param('name') ?? '', context);
  if (!done.ok) return context.text(`Nothing has changed: ${done.error}.\n`, 400);
  return context.json(done.value);
}

/** What a text in JSON says; undefined if it is none. */
function valueIn(text: unknown): unknown {
  try {
    return JSON.parse(String(text));
  } catch {
    return undefined;
  }
}

async function deploy(context: Context, apps: HostedApps): Promise<Response> {
  const name = context.req.param('name') ?? '';
  const form = await uploadFormIn(context.req.raw);
  if (!appNamePattern.test(name))
    return context.text(`Invalid name ${name}. Use small letters, digits and dashes, a letter first.\n`, 400);
  const parsed = planSchema.safeParse(valueIn(form?.fields.get('plan')));
  const packed = form?.files.get('files');
  if (!parsed.success || packed === undefined)
    return context.text('Invalid form. Use the fields plan, build and files.\n', 400);
  const isOpen = parsed.data.services.some(({ isolation }) => isolation === 'none');
  if (isOpen && !isAdmin(context))
    return context.text('Only an administrator may deploy services with isolation: none.\n', 403);
  const build = form?.fields.get('build') ?? '';
  return lines(context, async (say, left) => {
    const decoder = new TextDecoder();
    const print = ({ bytes }: Output): Promise<void> =>
      say({ kind: 'text', text: decoder.decode(Buffer.from(bytes, 'base64'), { stream: true }) });
    const done = await apps.deploy(name, { plan: parsed.data, build, packed }, { print, left });
    await say(done.ok ? { kind: 'release', release: done.value } : { kind: 'error', error: done.error });
  });
}

async function run(context: Context, apps: HostedApps): Promise<Response> {
  const { name = '' } = context.req.param() as { readonly name?: string };
  const command = context.req.query('command') ?? '';
  if (command === '') return context.text('Missing parameter. Use POST /apps/NAME/run?command=COMMAND.\n', 400);
  if (!isAdmin(context) && (await apps.isOpen(name)))
    return context.text(`Only an administrator may run commands of ${name}: it has isolation: none.\n`, 403);
  const hasInput = context.req.query('input') !== undefined;
  return lines(context, async (say, left) => {
    const print = (output: Output): Promise<void> => say({ kind: 'output', ...output });
    const begun = (id: string): void => void say({ kind: 'begun', id });
    const done = await apps.run(name, command, { print, left, ...(hasInput && { begun }) });
    await say(done.ok ? { kind: 'exit', code: done.value } : { kind: 'error', error: done.error });
  });
}
