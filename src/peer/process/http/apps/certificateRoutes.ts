import { generateKeyPairSync } from 'node:crypto';
import type { Hono } from 'hono';
import type { HostedApps } from '../../hosting/hostedApps.ts';
import { unreachable } from '../../hosting/recordScan.ts';
import { bodyLimit } from '../access/bodyLimit.ts';

const bytesMax = 256 * 1024;

/**
 * `GET /certificates` lists those for host names of applications. `PUT /certificates/DOMAIN` stores one, from JSON with
 * `certificate` and `key`. `PUT /certificates` lets the system get them from an authority: JSON with `email` and
 * `directory`. `GET /certificates?missing` also lists the domains that have none because their orders fail. `DELETE
 * /certificates/DOMAIN` removes one.
 */
export function addCertificateRoutes(app: Hono, { apps }: { readonly apps: HostedApps }): void {
  app.get('/certificates', async (context) => {
    const found = await apps.certificates?.list(context.req.query('missing') !== undefined);
    return found ? context.json(found) : context.text(`Cannot list the certificates: ${unreachable}.\n`, 503);
  });
  app.delete('/certificates/:domain', async (context) => {
    const removed = await apps.certificates?.remove(context.req.param('domain').toLowerCase());
    if (removed?.ok) return context.json({});
    return context.text(`Nothing has changed: ${removed?.error ?? 'the peer is starting'}.\n`, 400);
  });
  app.put('/certificates/:domain', bodyLimit({ maxSize: bytesMax }), async (context) => {
    const { certificate = '', key = '' } = await context.req.json<Partial<Record<string, string>>>();
    const stored = await apps.certificates?.set(context.req.param('domain').toLowerCase(), certificate, key, true);
    if (stored?.ok) return context.json({});
    return context.text(`Nothing has changed: ${stored?.error ?? 'the peer is starting'}.\n`, 400);
  });
  app.put('/certificates', bodyLimit({ maxSize: bytesMax }), async (context) => {
    const { email = '', directory = '' } = await context.req.json<Partial<Record<string, string>>>();
    if (!email.includes('@') || !URL.canParse(directory))
      return context.text('Nothing has changed: an email address and the URL of a directory are needed.\n', 400);
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
    const stored = await apps.certificates?.setAccount({ email, directory, key });
    if (stored?.ok) return context.json({});
    return context.text(`Nothing has changed: ${stored?.error ?? 'the peer is starting'}.\n`, 400);
  });
}
