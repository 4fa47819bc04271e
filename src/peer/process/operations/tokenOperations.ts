import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { NewToken } from '../../../management/httpApi/index.ts';
import { policyMsMax, tokenAppsMax, tokenSecondsMax } from '../core/limits.ts';
import { jsonOr, limitParameter, type Operation, type Parameter, reply } from '../http/index.ts';
import { publicHostsOf } from '../network/index.ts';
import { isAppPattern, tokenNamePattern } from '../security/index.ts';
import { secured } from './securityOperations.ts';

const secondsDefault = 90 * 86_400;

const appPatterns: Parameter<readonly string[]> = { placeholder: 'APP,...', parse: patternsIn };

export const tokenOperations: readonly Operation[] = [
  secured({
    route: 'GET /tokens',
    summary: 'JSON: the [tokens](../operate/team.md#tokens-for-ci) (type `TokenReport`)',
    run: async ({ services }) => jsonOr('Cannot list the tokens', await services.tokens.list()),
  }),
  secured({
    route: 'POST /tokens/:name',
    action: 'create the token {name} for {apps}',
    input: { apps: appPatterns, seconds: limitParameter(secondsDefault, tokenSecondsMax) },
    auditedInput: ['apps'],
    summary: 'Creates a token for these applications, which expires after `seconds` or 90 days. JSON: type `NewToken`',
    async run({ services }, { apps, seconds }, { req }, peer) {
      const name = req.param('name')!;
      if (!tokenNamePattern.test(name))
        return reply('Invalid name. Use up to 64 letters, digits, dots and dashes.', 400);

      const stored = await peer.policy.read(policyMsMax);
      if (!stored.ok) return jsonOr('No token was made', stored);

      const { commands, dnsAddresses } = stored.value?.values ?? {};
      const isPublic = commands === 'public';
      const hosts = isPublic ? await publicHostsOf(await peer.status.get(), peer.fetch, dnsAddresses) : undefined;

      const createdMs = Date.now();
      const token = { name, apps, createdMs, expiresMs: createdMs + seconds * 1_000 };
      const secret = await services.tokens.create(token);
      if (!secret.ok) return jsonOr('No token was made', secret, 409);

      return Response.json({ ...token, secret: secret.value, isPublic, hosts } satisfies NewToken);
    },
  }),
  secured({
    route: 'DELETE /tokens/:name',
    action: 'revoke the token {name}',
    summary: 'Revokes a token, and ends its open requests',
    async run({ services }, _, { req }) {
      const name = req.param('name')!;
      const revoked = await services.tokens.revoke(name);
      if (!revoked.ok) return jsonOr('The token may still work', revoked);

      return revoked.value
        ? reply(`The token ${name} is revoked. Its open connections end.`)
        : reply(`There is no token ${name}. selfman token list shows them.`, 404);
    },
  }),
];

function patternsIn(text: string | undefined): Result<readonly string[], string | undefined> {
  if (!text) return failure(undefined);

  const patterns = [...new Set(text.split(','))];
  if (patterns.length > tokenAppsMax) return failure(`A token has at most ${tokenAppsMax} applications.`);

  const invalid = patterns.find((pattern) => !isAppPattern(pattern));
  return invalid === undefined
    ? success(patterns)
    : failure(`Invalid application: ${invalid}. Use a name such as shop, or its beginning such as shop-*.`);
}
