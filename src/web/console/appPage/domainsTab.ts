import type { ComponentChildren, JSX } from 'preact';
import { type DomainUrl, domainUrlsOf } from '../../../apps/hosting/index.ts';
import type { AppReport, Changed, LoginReport } from '../../../management/httpApi/index.ts';
import { action, askUntilDone } from '../parts/actions.ts';
import { changeJson, mayDeploy } from '../parts/changeRequests.ts';
import { moment } from '../parts/format.ts';
import { button, card, note, outerLink, prose, table, toned } from '../parts/layout.ts';
import { pathWith } from '../parts/requests.ts';
import type { TabProps } from './appPage.ts';

const titles = ['Address', 'Service', 'Certificate', 'Action'];

/** The domains of the live release. */
export function DomainsTab({ app, certificates, login }: TabProps): JSX.Element {
  const rowOf = (address: DomainUrl): readonly ComponentChildren[] => [
    prose(
      outerLink(address.url),
      address.otherOwner && note(toned('warn', `${address.otherOwner} gets its requests.`)),
    ),
    address.service,
    prose(certificateOf(address)),
    mayDeploy(login) && removeButton(app.name, address.domain, login),
  ];

  return card(
    'Domains',
    mayDeploy(login) && button('Add a domain', () => addDomain(app, login)),
    table('Domains', titles, domainUrlsOf(app, certificates), rowOf, 'It has no domain yet.'),
    note('The DNS record of a domain must lead to your servers. Each change makes a release.'),
  );
}

function certificateOf({ certificate }: DomainUrl): ComponentChildren {
  if (certificate === undefined) return 'none';
  if (certificate.problem !== undefined) return toned('bad', certificate.problem);

  return certificate.expiresMs === 0 ? 'not issued' : `until ${moment(certificate.expiresMs)}`;
}

function addDomain({ name, services }: AppReport, login: LoginReport): Promise<void> {
  const isPublic = ({ path }: AppReport['services'][number]): number => Number(path !== '');
  const servers = services.filter(({ kind }) => kind !== 'store');
  const choices = servers
    .sort((a, b) => isPublic(b) - isPublic(a) || a.path.length - b.path.length)
    .map((service) => service.name);
  const question = {
    title: `Add a domain to ${name}`,
    verb: 'Add',
    fields: [
      { label: 'Domain, such as shop.example.org' },
      ...(choices.length > 1 ? [{ label: 'Service', choices }] : []),
    ],
    command: `selfman domains add DOMAIN ${name}`,
  };

  return askUntilDone(question, async ([text, service]) => {
    const domain = text!.trim();
    const { release } = await changeJson<Changed>(login, 'POST', pathWith(`apps/${name}/domains`, { domain, service }));

    return release === undefined ? `${name} has ${domain} already.` : `v${release} of ${name} adds ${domain}.`;
  });
}

function removeButton(app: string, domain: string, login: LoginReport): JSX.Element {
  const question = {
    title: `Remove ${domain} from ${app}`,
    verb: 'Remove',
    isDestructive: true,
    text: 'All its services and paths lose that domain. If the file of the application names it, remove it there too.',
    command: `selfman domains remove ${domain} ${app}`,
  };

  return action('Remove', question, async () => {
    const path = pathWith(`apps/${app}/domains`, { domain });
    const { release, dropped = [domain] } = await changeJson<Changed>(login, 'DELETE', path);

    return `v${release} of ${app} no longer serves ${dropped.join(', ')}.`;
  });
}
