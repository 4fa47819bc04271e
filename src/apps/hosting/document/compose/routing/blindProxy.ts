/** Proxies that learn their routes from Docker, and so know none here. */
import { imageNameOf } from '../../../service/index.ts';
import type { Draft } from '../service/draft.ts';
import { followedLabelsOf, httpsPort } from './httpPort.ts';

const proxyImages = /^(traefik|caddy-docker-proxy|nginx-proxy)$/;
const httpPorts = [80, httpsPort];

/** The socket may also have belonged to another service, which passes it on to the proxy. */
export function isBlindProxy(draft: Draft, drafts: readonly Draft[]): boolean {
  const { source, command = [] } = draft.container;
  const readsLabels =
    proxyImages.test(imageNameOf(source)) || command.some((word) => /^--providers\.docker/i.test(word));

  return (
    readsLabels &&
    drafts.some(({ hasLostSocket }) => hasLostSocket) &&
    drafts.some((other) => other !== draft && followedLabelsOf(other) !== undefined)
  );
}

/** Leaves the ports for HTTP to the ingress, unless the operator has given the proxy a name. */
export function closeBlindProxy({ service, container, definition, findings }: Draft): void {
  const { name, domains } = service;
  if (service.path !== '') {
    findings.note(
      definition,
      `warning: ${name} gets the requests for ${domains.join(', ') || 'the application'}, but cannot read the labels of other services without the Docker socket. Give those their names: --domain SERVICE=NAME`,
    );
    return;
  }

  const kept = service.publicPorts?.filter(({ published }) => !httpPorts.includes(published));
  service.publicPorts = kept?.length ? kept : undefined;
  container.udpPorts &&= container.udpPorts.filter(({ published }) => published !== httpsPort);

  findings.note(
    definition,
    `${name} gets no requests, because it has no Docker socket. Selfman follows the labels instead`,
  );
}
