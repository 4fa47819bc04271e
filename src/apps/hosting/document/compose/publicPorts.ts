import {
  isDatabaseImage,
  isDatabasePort,
  isDebuggerPort,
  nameOfPort,
  type PublicPort,
  publicPortsOf,
  rangesOf,
  textOfRange,
} from '../../service/index.ts';
import { publicPortsMax } from '../limits.ts';
import { at, type Setting } from './model/setting.ts';
import type { Draft, PortMapping } from './service/draft.ts';

const dnsPort = 53;

/** Publishes the `ports` of the services that list none under `x-selfman`. */
export function publishPorts(drafts: readonly Draft[]): void {
  const taken = new Set<string>();

  for (const draft of drafts) {
    const { service, definition, findings } = draft;
    const setting = at(definition, 'x-selfman', 'tcp') ?? at(definition, 'ports') ?? definition;
    hideUdpPorts(draft, setting);

    const all = service.publicPorts ?? publishedPortsOf(draft);
    const ports = [...new Map(all.map((port) => [`${port.published}:${port.target}`, port])).values()];

    service.publicPorts = ports.length > 0 ? ports : undefined;

    for (const published of publicPortsOf(service).map(nameOfPort)) {
      if (taken.has(published)) findings.report(setting, `Port ${published} is published twice. Use another one.`);
      taken.add(published);
    }

    if (publicPortsOf(service).some(({ published }) => published === dnsPort))
      findings.note(
        setting,
        `warning: every peer opens port ${dnsPort}. On a public address, a resolver there is an open resolver, which others can use for attacks. Admit only your own networks in the firewall`,
      );

    if (ports.length > publicPortsMax) findings.report(setting, `Too many ports. Publish at most ${publicPortsMax}.`);
  }
}

function hideUdpPorts({ service, container, findings }: Draft, setting: Setting): void {
  const publishesNone = service.publicPorts?.length === 0;

  container.udpPorts &&= container.udpPorts.map(({ target, published }) => {
    const isOfDatabase = isDatabaseImage(container.source) || isDatabasePort(target);
    if (isOfDatabase && published !== undefined)
      findings.note(setting, `port ${published}/udp is not published, because it leads to a database`);

    return { target, published: isOfDatabase || publishesNone ? undefined : published };
  });
}

/** Notes the others, with one line for a range. */
function publishedPortsOf(draft: Draft): readonly PublicPort[] {
  const portOf = ({ target, published = target }: PortMapping): PublicPort => ({ published, target });

  for (const setting of new Set(draft.ports.map((one) => one.setting))) {
    const mappings = draft.ports.filter((one) => one.setting === setting);

    for (const reason of new Set(mappings.flatMap((one) => reasonToHide(one, draft) ?? [])))
      for (const { published, target, count } of rangesOf(
        mappings.filter((one) => reasonToHide(one, draft) === reason).map(portOf),
      )) {
        const outer = textOfRange(published, count);
        const advice = `x-selfman: { tcp: ["${outer}:${textOfRange(target!, count)}"] }`;
        draft.findings.note(setting, `port ${outer} is not published, because ${reason}. To publish it: ${advice}`);
      }
  }

  return draft.ports.filter((one) => reasonToHide(one, draft) === undefined).map(portOf);
}

function reasonToHide({ target, published, isRestricted }: PortMapping, { container }: Draft): string | undefined {
  if (isDatabaseImage(container.source) || isDatabasePort(target)) return 'it leads to a database';
  if (isDebuggerPort(target)) return 'it leads to a debugger';
  if (isRestricted) return 'it is bound to one address';

  return published === undefined ? 'it has no fixed public number' : undefined;
}
