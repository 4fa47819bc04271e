import type { GivenDomain, Remembered } from '../../../../../management/httpApi/index.ts';
import { addressesIn } from '../../../index.ts';
import { hasRequestLimits } from '../../../service/index.ts';
import { isSameAddress } from '../../givenAddresses.ts';
import { type DomainOption, type DomainRequest, giveDomains, mainServiceOf } from '../../givenDomains.ts';
import { basicAuthProblem } from '../../readers/basicAuthField.ts';
import { requestLimitProblem } from '../../readers/requestLimitFields.ts';
import { routesOf } from '../../readers/routeFields.ts';
import { type Findings, refuse } from '../model/findings.ts';
import type { Draft } from '../service/draft.ts';
import { giveAutomaticNames } from './automaticNames.ts';
import { closeBlindProxy, isBlindProxy } from './blindProxy.ts';
import { followedLabelsOf, httpPortOf, httpsPort, tlsPortOf } from './httpPort.ts';
import { isMeantForVisitors, rankedServices } from './httpService.ts';
import { proxyLabelsOf } from './proxyLabels.ts';
import { sitesOf } from './siteVariables.ts';

/** Decides which services get HTTP requests, under which names and at which ports. Returns what holds for later releases. */
export function routeRequests(
  drafts: readonly Draft[],
  request: DomainRequest,
  findings: Findings,
): Pick<Remembered, 'domains' | 'baseDomain'> {
  const services = drafts.map(({ service }) => service);
  checkPaths(drafts, findings);

  const main =
    drafts.find(({ service }) => service === mainServiceOf(services)) ?? chooseService(drafts, request, findings);
  const options = request.options.map((option) => withLabelledPort(option, drafts, main));
  const domains = giveDomains(services, main?.service, { ...request, options });
  if (!domains.ok) refuse(drafts[0]!.model, `${domains.error}.`);

  const baseDomain = giveAutomaticNames(drafts, main, request);

  for (const draft of drafts.filter(({ service }) => service.path !== '')) {
    const given = domains.value?.filter(({ service }) => service === draft.service.name) ?? [];
    applyGuard(draft);
    if (given.length > 0 || draft.remembered.followsHints)
      passTlsOn(
        draft,
        given.filter(({ domain, path }) => path === undefined && draft.service.domains.includes(domain)),
      );

    draft.container.port ??= httpPortOf(draft) ?? draft.container.tlsPort;
    noteUnknownPort(draft);
    noteOtherPorts(draft);
  }

  for (const draft of drafts) checkUnreadPaths(draft, drafts);
  for (const draft of drafts) if (isBlindProxy(draft, drafts)) closeBlindProxy(draft);

  return { domains: domains.value, baseDomain };
}

/** Labels with several ports say which one a name has. */
function withLabelledPort(option: DomainOption, drafts: readonly Draft[], main: Draft | undefined): DomainOption {
  const draft = option.service === undefined ? main : drafts.find(({ service }) => service.name === option.service);
  const labels = draft && followedLabelsOf(draft);
  if (option.port !== undefined || labels?.extraAddresses === undefined) return option;

  const { domains, path, port, extraAddresses } = labels;
  const addresses = [...domains.map((domain) => ({ domain, path, port })), ...extraAddresses];
  return { ...option, port: addresses.find((one) => isSameAddress(one, option))?.port };
}

/** The ingress cannot read the path of a request whose TLS it passes on. */
function checkUnreadPaths({ service, container, definition, findings }: Draft, drafts: readonly Draft[]): void {
  if (container.tlsPort === undefined) return;

  const addresses = addressesIn({ services: drafts.map((one) => one.service) });
  for (const { domain, path } of addresses.filter((one) => one.path !== '/' && service.domains.includes(one.domain)))
    findings.report(
      definition,
      `HTTPS for ${domain}${path} would go to ${service.name}, which ends TLS itself. Name its plain port: --domain ${service.name}=${domain}:PORT`,
    );
}

/** Reports limits and passwords that would have no effect. Called when the public ports are final. */
export function checkProtection({ service, definition, findings }: Draft): void {
  const problem = requestLimitProblem(service) ?? basicAuthProblem(service);
  if (problem !== undefined) findings.report(definition, problem);
}

function checkPaths(drafts: readonly Draft[], findings: Findings): void {
  const taken = new Set<string>();

  for (const { service, definition } of drafts) {
    const routes = routesOf(service);
    if (routes.some((route) => taken.has(route)))
      findings.report(definition, 'Another service has the same path. Add domains or path to x-selfman.');
    for (const route of routes) taken.add(route);
  }
}

/** An operator who names services has chosen. One who gives a domain wants a service, also if none has an open port. */
function chooseService(
  drafts: readonly Draft[],
  { options, setup }: DomainRequest,
  findings: Findings,
): Draft | undefined {
  const isWanted = options.some(({ service }) => service === undefined);
  const hasChosen = setup.remembered?.domains !== undefined || (options.length > 0 && !isWanted);
  if (hasChosen && !setup.hasDefaultRoute) return undefined;

  const ranked = rankedServices(drafts);
  const open = ranked.filter(isMeantForVisitors);
  const chosen = isWanted && !setup.hasDefaultRoute ? (labelledService(ranked, options) ?? ranked[0]) : open[0];
  if (chosen === undefined) {
    findings.notes.add(
      `No service gets HTTP requests. To choose one: --domain ${ranked[0]?.service.name ?? 'SERVICE'}=NAME`,
    );
    return undefined;
  }

  const others = (open.length > 0 ? open : ranked).filter((one) => one !== chosen).map(({ service }) => service.name);
  if (others.length > 0)
    findings.note(
      chosen.definition,
      `${chosen.service.name} gets the HTTP requests for the application, not ${others.join(', ')}. To choose another service: --domain SERVICE=NAME`,
    );

  chosen.service.path = '/';
  return chosen;
}

/** Returns the service to which labels give the name of an option, unless the project has a proxy with its own TLS. */
function labelledService(ranked: readonly Draft[], options: readonly DomainOption[]): Draft | undefined {
  const option = options.find(({ service }) => service === undefined)!;
  const hasName = (draft: Draft): boolean => {
    const { domains = [], path } = followedLabelsOf(draft) ?? {};
    return domains.some((domain) => isSameAddress({ domain, path }, option));
  };

  return ranked.some((one) => tlsPortOf(one) !== undefined) ? undefined : ranked.find(hasName);
}

function noteUnknownPort({ service, container, definition, findings }: Draft): void {
  if (container.port !== undefined) return;

  const { name, domains } = service;
  findings.note(
    definition,
    `the file names no HTTP port of ${name}, so deploy takes the only port that its image declares, or 80 among several, and fails otherwise. To name it: --domain ${name}=${domains[0] ?? 'NAME'}:PORT`,
  );
}

function noteOtherPorts(draft: Draft): void {
  const { service, container, definition, findings, remembered } = draft;
  const served = [container.port, ...(service.extraAddresses ?? []).map(({ port }) => port)];
  const others = sitesOf(draft).filter(({ port }) => port !== undefined && !served.includes(Number(port)));

  for (const { site, port } of remembered.followsHints ? others : [])
    findings.note(
      definition,
      `the site ${site} at port ${port} gets no requests. To give it a name: --domain ${service.name}=NAME:${port}`,
    );
}

/** GUARD-1: a label that keeps visitors out is applied, or the file says what takes its place. */
function applyGuard(draft: Draft): void {
  const { service, definition, findings } = draft;
  if (service.basicAuth !== undefined) return;

  const { guard, users } = proxyLabelsOf(draft) ?? {};
  if (guard !== undefined)
    findings.report(
      definition,
      `${service.name} would be open to everyone, because Selfman cannot apply ${guard}. Add x-selfman: { basic_auth: { NAME: { secret: PASSWORD } } }, or x-selfman: { public: true }.`,
    );
  else if (users !== undefined) service.basicAuth = users;
}

/** Behind the TLS of the ingress, a proxy with certificates of its own would redirect each request to itself. */
function passTlsOn(draft: Draft, given: readonly GivenDomain[]): void {
  const { service, container, definition, findings } = draft;
  const tlsPort = tlsPortOf(draft);
  if (tlsPort === undefined || service.path !== '/' || hasRequestLimits(service)) return;

  // HTTP/3 cannot be shared by name.
  container.udpPorts &&= container.udpPorts.filter(({ published }) => published !== httpsPort);

  const hasPlainPort = given.some(({ port = tlsPort }) => port !== tlsPort);
  if (hasPlainPort) {
    if (service.publicPorts?.some(({ published }) => published === httpsPort))
      findings.note(
        definition,
        `port ${httpsPort} of ${service.name} is not published, because the ingress ends TLS for its names. To pass HTTPS on unread, give --domain without a port`,
      );

    service.publicPorts = service.publicPorts?.filter(({ published }) => published !== httpsPort);
    return;
  }

  container.tlsPort = tlsPort;
  const advice =
    service.domains.length === 0
      ? `Give it the names that it serves: --domain ${service.name}=NAME`
      : `For those of Selfman, name its plain port: --domain ${service.name}=${service.domains[0]}:PORT`;
  findings.note(
    definition,
    `${service.name} gets all HTTPS for its names unread, and needs certificates of its own. ${advice}`,
  );
}
