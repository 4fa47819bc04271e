import { isIP } from 'node:net';
import { publicPortsMax } from '../../limits.ts';
import { parsePort } from '../../readers/tcpFields.ts';
import { refuse } from '../model/findings.ts';
import { checkKeys } from '../model/keys.ts';
import { isOfEnvironment } from '../model/localFiles.ts';
import { at, type Setting } from '../model/setting.ts';
import { invalid, itemsOf, textOf } from '../model/values.ts';
import type { Draft, PortMapping, ReadKey } from './draft.ts';

const advice = 'Write PUBLIC:INNER, such as "8080:80".';
const shortPattern = /^(?:(?:(.*):)?([\d-]*):)?([\d-]+)(?:\/(\w+))?$/;

export const portKeys: Readonly<Record<string, ReadKey>> = {
  ports: (list, draft) => draft.findings.each(itemsOf(list), (one) => readPort(one, draft)),
  expose: (list, draft) => draft.findings.each(itemsOf(list), (one) => readExposed(one, draft)),
};

function readPort(setting: Setting, draft: Draft): void {
  const parts = partsOf(setting, draft);
  const mappings = mappingsOf(setting, parts);

  if (isUdp(setting, parts[3])) addUdpPorts(mappings, draft);
  else draft.ports.push(...mappings);
}

/** Services reach all ports of each other anyway. Only a high UDP port must be named, because a client has such ports too. */
function readExposed(setting: Setting, draft: Draft): void {
  if (isUdp(setting, textOf(setting).split('/')[1])) readPort(setting, draft);
}

function isUdp(setting: Setting, protocol = ''): boolean {
  if (!/^(tcp|udp)?$/i.test(protocol))
    refuse(setting, `${protocol.toUpperCase()} is not supported: peers pass on only TCP and UDP. Remove this port.`);

  return protocol.toLowerCase() === 'udp';
}

function addUdpPorts(mappings: readonly PortMapping[], { container, findings, project }: Draft): void {
  for (const { setting, target, published, isRestricted } of mappings) {
    const isInherited = project.environment !== undefined && !isOfEnvironment(setting, project);
    const port = { target, published: isRestricted || isInherited ? undefined : published };
    const others = container.udpPorts?.filter((one) => one.target !== target || one.published !== port.published) ?? [];
    if (others.length >= publicPortsMax) invalid(setting, `Use at most ${publicPortsMax} UDP ports.`);
    if (isRestricted) findings.note(setting, `port ${target}/udp is not published, because it is bound to one address`);

    container.udpPorts = [...others, port];
  }
}

/** Returns the address, the public ports, the inner ports and the protocol. */
function partsOf(setting: Setting, { findings }: Draft): readonly (string | undefined)[] {
  if (setting.entries === undefined) return shortPattern.exec(textOf(setting))?.slice(1) ?? invalid(setting, advice);

  checkKeys(setting, { honoured: 'host_ip published target protocol name app_protocol mode' }, findings);
  return ['host_ip', 'published', 'target', 'protocol'].map((key) => at(setting, key)).map((one) => one && textOf(one));
}

function mappingsOf(
  setting: Setting,
  [host = '', outer = '', inner = '']: ReturnType<typeof partsOf>,
): readonly PortMapping[] {
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (address !== '' && isIP(address) === 0) invalid(setting, advice);

  const targets = rangeOf(setting, inner);
  const published = outer === '' || outer === '0' ? undefined : rangeOf(setting, outer);
  if (targets.count > publicPortsMax) invalid(setting, `Use at most ${publicPortsMax} ports.`);
  if (published && targets.count > 1 && published.count !== targets.count)
    invalid(setting, 'Use ranges of the same length.');

  return Array.from({ length: targets.count }, (_, index) => ({
    setting,
    target: targets.first + index,
    published: published && published.first + index,
    isRestricted: !['', '0.0.0.0', '::'].includes(address),
  }));
}

function rangeOf(setting: Setting, text: string): { readonly first: number; readonly count: number } {
  const ends = text.split('-').map((one) => parsePort(one) ?? invalid(setting, advice));
  const [first = 0, last = first] = ends;

  return ends.length <= 2 && first <= last ? { first, count: last - first + 1 } : invalid(setting, advice);
}
