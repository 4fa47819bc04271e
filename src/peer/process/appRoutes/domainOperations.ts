import {
  appNamePattern,
  parseAddress,
  parseDomainOption,
  type RoutedPlan,
  withAddedDomain,
  withoutDomain,
} from '../../../apps/hosting/document/index.ts';
import { rootPath } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { isOlder } from '../../../management/httpApi/index.ts';
import {
  isAdmin,
  jsonOr,
  nameOf,
  type Operation,
  ofUsableApps,
  operation,
  optional,
  reply,
  requesterOf,
  required,
  tokenOf,
  waitingResponse,
} from '../http/index.ts';
import { codeChange } from './appOperations.ts';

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
    action: 'transfer {address} to {to}',
    role: 'operate',
    keys: 'all',
    needsDeployKey: true,
    input: { address: required('DOMAIN[/PATH]'), to: required('APP') },
    auditedInput: ['address', 'to'],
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
  operation({
    ...codeChange,
    route: 'POST /apps/:name/domains',
    action: 'add the domain {domain} to [the service {service} of ]{name}',
    input: { domain: required('DOMAIN'), service: optional('NAME') },
    auditedInput: ['domain', 'service'],
    summary: 'Adds a domain by a new release. Without `service`, the one with the shortest path gets it',
    async run({ apps }, input, context) {
      const name = nameOf(context);
      const domain = domainIn(input.domain);
      if (!domain.ok) return reply(domain.error, 400);

      const taken =
        tokenOf(context) && (await apps.domains.takenByName(name, [{ domain: domain.value, path: rootPath }]));
      if (taken !== undefined) return reply(`A token may not add this: ${taken}.`, 403);

      const change = (plan: RoutedPlan) => withAddedDomain(plan, domain.value, input.service);
      return waitingResponse(context, () =>
        apps.admin.changeDomains(name, change, isAdmin(context), requesterOf(context)),
      );
    },
  }),
  operation({
    ...codeChange,
    route: 'DELETE /apps/:name/domains',
    action: 'remove the domain {domain} from {name}',
    input: { domain: required('DOMAIN') },
    auditedInput: ['domain'],
    summary: 'Removes a domain by a new release',
    async run({ apps }, input, context) {
      const domain = domainIn(input.domain);
      if (!domain.ok) return reply(domain.error, 400);

      const change = (plan: RoutedPlan) => withoutDomain(plan, domain.value);
      return waitingResponse(context, () =>
        apps.admin.changeDomains(nameOf(context), change, isAdmin(context), requesterOf(context)),
      );
    },
  }),
];

function domainIn(text: string): Result<string, string> {
  const option = parseDomainOption(text);
  if (!option.ok) return failure(`Invalid domain. ${option.error}`);

  const { service, domain, port, path } = option.value;
  return (service ?? port ?? path) === undefined
    ? success(domain)
    : failure('Invalid domain. Write only the host name. To choose a port or a path, use selfman deploy --domain.');
}
