import { generateKeyPairSync } from 'node:crypto';
import type { Context } from 'hono';
import type { Result } from '../../../foundation/base/index.ts';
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
    summary: 'Lets the system order them from an ACME authority. The body is JSON with `email` and `directory`',
    async run({ apps }, _, context) {
      const { email = '', directory = '' } = await textFieldsIn(context);
      if (!email.includes('@') || !URL.canParse(directory))
        return reply('Nothing has changed: an email address and the URL of a directory are needed.', 400);
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
      return replyTo(await apps.certificates.setAccount({ email, directory, key }));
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
