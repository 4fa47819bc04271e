/** ENV-1 for a Compose project. */

import { dropDomains } from '../environment.ts';
import { listIn } from '../fieldValue.ts';
import { baseDomainOf, type DomainRequest } from '../givenDomains.ts';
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
    const { service, container, definition } = draft;
    const own = [at(definition, 'ports'), at(definition, 'x-selfman', 'tcp')].flatMap((list) =>
      ownTextsIn(list, draft),
    );
    const isOwn = (port: number | undefined): boolean => own.some((text) => namesPort(text, port));

    const ports = service.publicPorts?.filter(({ published }) => isOwn(published)) ?? [];
    service.publicPorts = ports.length > 0 ? ports : undefined;
    container.udpPorts &&= container.udpPorts.map((port) => (isOwn(port.published) ? port : { target: port.target }));
  }
}

/** Returns the entries of a list that the overlay has added. For the long form of a port, that is its public number. */
function ownTextsIn(list: Setting | undefined, { project }: Draft): readonly string[] {
  const entries = list === undefined ? [] : (list.items ?? [list]);

  return entries
    .filter((entry) => isOfEnvironment(entry, project))
    .map((entry) => entry.text ?? (at(entry, 'published') ?? at(entry, 'target'))?.text ?? '');
}

/** Whether `[ADDRESS:]PUBLIC[-LAST][:TARGET]` publishes a port. */
function namesPort(text: string, port: number | undefined): boolean {
  const parts = text.split(':');
  const [first = Number.NaN, last = first] = (parts.at(-2) ?? parts[0]!)
    .split('-')
    .map((one) => Number.parseInt(one, 10));

  return port !== undefined && port >= first && port <= last;
}
