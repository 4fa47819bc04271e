import { generateKeyPairSync } from 'node:crypto';
import type { Context } from 'hono';
import { levelFor, type Result } from '../../../foundation/base/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { certificateBytesMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import { flag, mayUseApp, type Operation, operation, reply, tokenOf } from '../http/index.ts';

const change = { role: 'operate', needsDeployKey: true, bodyBytesMax: certificateBytesMax } as const;

export const certificateOperations: readonly Operation[] = [
  operation({
    route: 'GET /certificates',
    role: 'read',
    forTokens: 'filtered',
    input: { missing: flag },
    summary:
      'JSON: the certificates of applications (type `CertificateReport`). `missing` adds the domains whose orders fail',
    async run({ apps }, { missing }, context) {
      const [found, domains] = await Promise.all([apps.certificates.list(missing), apps.domains.list()]);
      if (found === undefined || !domains.ok) return reply(`Cannot list the certificates: ${unreachable}.`, 503);
      if (tokenOf(context) === undefined) return Response.json(found);

      const own = domains.value.filter(({ owner }) => mayUseApp(context, owner));
      return Response.json(found.filter(({ domain }) => own.some(({ address }) => address.split('/')[0] === domain)));
    },
  }),
  operation({
    ...change,
    route: 'PUT /certificates',
    action: 'let the system order certificates',
    summary:
      'Lets the system order them from an ACME authority. The body is JSON with `directory`, and optionally `email`',
    async run({ apps }, _, context) {
      const { email = '', directory = '' } = await textFieldsIn(context);
      if (email !== '' && !email.includes('@')) return reply('Nothing has changed: the email address is invalid.', 400);
      if (!URL.canParse(directory)) return reply('Nothing has changed: the URL of a directory is needed.', 400);

      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
      return replyTo(await apps.certificates.setAccount({ email, directory, key }));
    },
  }),
  operation({
    route: 'GET /certificate-orders',
    role: 'read',
    summary: 'JSON: whether the system orders certificates for new domains: `on`, `off` or `unset`',
    async run({ apps }) {
      const orders = await apps.certificates.orders();
      return orders === undefined ? reply(`Cannot read that: ${unreachable}.`, 503) : Response.json(orders);
    },
  }),
  operation({
    ...change,
    route: 'DELETE /certificate-orders',
    action: 'end the orders of certificates for new domains',
    summary: 'Orders none for new domains, and raises no condition about them. Those that exist are still renewed',
    async run({ apps, root }) {
      if (!(await reachesLevel(root, levelFor.safeDefaults)))
        return reply('Nothing has changed: this needs the current version on all peers. Upgrade them first.', 409);

      return replyTo(await apps.certificates.turnOrdersOff());
    },
  }),
  operation({
    ...change,
    route: 'PUT /certificates/:domain',
    action: 'store a certificate for {domain}',
    summary: 'Stores one. The body is JSON with `certificate` and `key`',
    async run({ apps }, _, context) {
      const { certificate = '', key = '' } = await textFieldsIn(context);
      return replyTo(await apps.certificates.set(domainOf(context), certificate, key, true));
    },
  }),
  operation({
    ...change,
    route: 'DELETE /certificates/:domain',
    action: 'remove the certificate for {domain}',
    summary: 'Removes one',
    run: async ({ apps }, _, context) => replyTo(await apps.certificates.remove(domainOf(context))),
  }),
];

function domainOf({ req }: Context): string {
  return req.param('domain')!.toLowerCase();
}

/** Returns the fields of a JSON body whose values are texts. An invalid body has none. */
async function textFieldsIn({ req }: Context): Promise<Partial<Record<string, string>>> {
  const fields = Object.entries((await req.json().catch(() => undefined)) ?? {});
  return Object.fromEntries(fields.flatMap(([name, value]) => (typeof value === 'string' ? [[name, value]] : [])));
}

function replyTo(result: Result<unknown, string>): Response {
  return result.ok ? Response.json({}) : reply(`Nothing has changed: ${result.error}.`, 400);
}
