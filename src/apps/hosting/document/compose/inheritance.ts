/** ENV-1 for a Compose project. */

import type { PublicPort } from '../../service/index.ts';
import { dropDomains } from '../environment.ts';
import { listIn } from '../fieldValue.ts';
import { baseDomainOf, type DomainRequest } from '../givenDomains.ts';
import { parsePublicPorts } from '../readers/tcpFields.ts';
import { isOfEnvironment } from './model/localFiles.ts';
import { at, type Setting } from './model/setting.ts';
import type { Draft } from './service/draft.ts';

/** The lists of Compose are appended when files are merged, so the entries of the overlay are read again. */
export function dropInheritedDomains(drafts: readonly Draft[], { app, setup }: DomainRequest): void {
  const inheriting: Draft['service'][] = [];

  for (const draft of drafts) {
    const texts = ownTextsIn(at(draft.definition, 'x-selfman', 'domains'), draft);
    const own = texts.flatMap((text) => listIn({ text: text.toLowerCase(), items: undefined }) ?? []);
    const domains = draft.service.domains.filter((domain) => own.includes(domain));

    if (domains.length > 0) draft.service.domains = domains;
    else inheriting.push(draft.service);
  }

  const services = drafts.map(({ service }) => service);
  dropDomains(inheriting, services, { app, baseDomain: baseDomainOf(setup) });
}

/** Called after the services for requests were chosen, because published ports are a hint for that. */
export function dropInheritedPorts(drafts: readonly Draft[]): void {
  for (const draft of drafts) {
    const { service, definition, project } = draft;
    const mappings = draft.ports.filter(
      ({ setting, isRestricted }) => isOfEnvironment(setting, project) && !isRestricted,
    );
    const listed = ownTextsIn(at(definition, 'x-selfman', 'tcp'), draft)
      .flatMap((text) => listIn({ text, items: undefined }) ?? [])
      .flatMap((text) => parsePublicPorts(text) ?? []);
    const isOwn = ({ published, target }: PublicPort): boolean =>
      mappings.some((one) => one.published === published && one.target === target) ||
      listed.some((one) => one.published === published);

    const ports = service.publicPorts?.filter(isOwn) ?? [];
    service.publicPorts = ports.length > 0 ? ports : undefined;
  }
}

/** Returns the entries of a list that the overlay has added. */
function ownTextsIn(list: Setting | undefined, { project }: Draft): readonly string[] {
  const entries = list === undefined ? [] : (list.items ?? [list]);

  return entries.filter((entry) => isOfEnvironment(entry, project)).map(({ text = '' }) => text);
}
