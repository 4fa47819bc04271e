import { appNamePattern, parseAddress } from '../../../hosting/document/index.ts';
import { isOlder } from '../../../httpApi/index.ts';
import { ofUsableApps } from '../http/tokenAccess.ts';
import { jsonOr, type Operation, operation, reply } from './operation.ts';
import { required } from './parameters.ts';

/** The ingresses of earlier versions do not know owners. */
const ownersVersion = '0.6.0';

export const domainOperations: readonly Operation[] = [
  operation({
    route: 'GET /domains',
    role: 'read',
    forTokens: 'filtered',
    summary: 'JSON: the [owners](requests.md#domains) of domains and paths (type `DomainReport`)',
    run: async ({ apps }, _, context) =>
      jsonOr(
        'Cannot list the domains',
        ofUsableApps(context, await apps.domains.list(), ({ owner }) => owner),
      ),
  }),
  operation({
    route: 'POST /domains/transfer',
    role: 'operate',
    keys: 'all',
    needsDeployKey: true,
    input: { address: required('DOMAIN[/PATH]'), to: required('APP') },
    summary: 'Makes an application the owner of a domain, or of a path on it. JSON: its `DomainReport`',
    async run({ apps, status }, { address, to }) {
      const parsed = parseAddress(address);
      if (!parsed.ok) return reply(`Nothing has changed: ${parsed.error}.`, 400);
      if (!appNamePattern.test(to))
        return reply(`Invalid name ${to}. Use small letters, digits and dashes, a letter first.`, 400);

      const running = (await status.get()).peers.filter((peer) => ['alive', 'suspected'].includes(peer.status));
      if (running.some(({ version = '0.1.0' }) => isOlder(version, ownersVersion)))
        return reply(`A transfer needs version ${ownersVersion} on all peers. Upgrade them first.`, 409);

      return jsonOr('Nothing has changed', await apps.domains.transfer(parsed.value, to), 400);
    },
  }),
];
