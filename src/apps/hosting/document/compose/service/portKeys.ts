import { isIP } from 'node:net';
import { opensOnDemand, textOfRange } from '../../../service/index.ts';
import { listedPortsMax, publicPortsMax } from '../../limits.ts';
import { parsePortRange } from '../../readers/tcpFields.ts';
import { refuse } from '../model/findings.ts';
import { checkKeys } from '../model/keys.ts';
import { isOfEnvironment } from '../model/localFiles.ts';
import { at, type Setting } from '../model/setting.ts';
import { invalid, itemsOf, textOf } from '../model/values.ts';
import type { Draft, PortMapping, ReadKey } from './draft.ts';
import { bindingAddressesOf } from './networkKeys.ts';

const advice = 'Write PUBLIC:INNER, such as "8080:80".';
const shortPattern = /^(?:(?:(.*):)?([\d-]*):)?([\d-]+)(?:\/(\w+))?$/;

export const portKeys: Readonly<Record<string, ReadKey>> = {
  ports: (list, draft) => readPorts(itemsOf(list), draft),
  expose: (list, draft) => readPorts(draft.findings.each(itemsOf(list), exposedUdp), draft),
};

function readPorts(settings: readonly Setting[], draft: Draft): void {
  let listed = 0;

  for (const setting of settings) {
    listed += draft.findings.attempt(() => readPort(setting, draft)) ?? 1;
    if (listed > listedPortsMax) invalid(setting, `Use at most ${publicPortsMax} ports.`);
  }
}

/** Returns the number of its ports. */
function readPort(setting: Setting, draft: Draft): number {
  const parts = partsOf(setting, draft);
  const mappings = mappingsOf(setting, parts, draft);

  if (isUdp(setting, parts[3])) addUdpPorts(setting, mappings, draft);
  else draft.ports.push(...mappings);

  return mappings.length;
}

/** Services reach all ports of each other anyway. Only a high UDP port must be named, because a client has such ports too. */
function exposedUdp(setting: Setting): Setting | undefined {
  return isUdp(setting, textOf(setting).split('/')[1]) ? setting : undefined;
}

function isUdp(setting: Setting, protocol = ''): boolean {
  if (!/^(tcp|udp)?$/i.test(protocol))
    refuse(setting, `${protocol.toUpperCase()} is not supported: peers pass on only TCP and UDP. Remove this port.`);

  return protocol.toLowerCase() === 'udp';
}

function addUdpPorts(
  setting: Setting,
  mappings: readonly PortMapping[],
  { container, findings, project }: Draft,
): void {
  const { isRestricted } = mappings[0]!;
  const isInherited = project.environment !== undefined && !isOfEnvironment(setting, project);
  const added = mappings.map(({ target, published }) => ({
    target,
    published: isRestricted || isInherited ? undefined : published,
  }));

  const all = new Map([...(container.udpPorts ?? []), ...added].map((one) => [`${one.published}:${one.target}`, one]));
  if (all.size > publicPortsMax) invalid(setting, `Use at most ${publicPortsMax} UDP ports.`);
  if (isRestricted)
    findings.note(
      setting,
      `port ${textOfRange(added[0]!.target, added.length)}/udp is not published, because it is bound to one address`,
    );

  container.udpPorts = [...all.values()];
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
  draft: Draft,
): readonly PortMapping[] {
  const address = host.replace(/^\[(.*)\]$/, '$1');
  if (address !== '' && isIP(address) === 0) invalid(setting, advice);

  const targets = parsePortRange(inner) ?? invalid(setting, advice);
  const published = outer === '' || outer === '0' ? undefined : (parsePortRange(outer) ?? invalid(setting, advice));
  if (targets.count > publicPortsMax) invalid(setting, `Use at most ${publicPortsMax} ports.`);
  if (published && targets.count > 1 && published.count !== targets.count)
    invalid(setting, 'Use ranges of the same length.');

  const addresses = address === '' ? bindingAddressesOf(draft) : [address];
  const isRestricted = addresses.some((one) => !['', '0.0.0.0', '::'].includes(one));

  return Array.from({ length: targets.count }, (_, index) => ({
    setting,
    target: targets.first + index,
    published: published && published.first + index,
    isRestricted,
    isOnDemand: opensOnDemand(targets.first, targets.count),
  }));
}
