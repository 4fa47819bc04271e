import { entryOf } from '../../../index.ts';
import { containerSchema, hostNameSchema } from '../../containers/containerSchema.ts';
import { entriesMax, resolverEntriesMax } from '../../limits.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { at, membersOf, type Setting } from '../model/setting.ts';
import { checked, entriesOf, flagOf, invalid, itemsOf, textOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';

const attachmentKeys: Keys = {
  honoured: 'aliases',
  ignored: 'priority gw_priority driver_opts',
  refused: {
    'services are reached by their names': 'ipv4_address ipv6_address link_local_ips mac_address interface_name',
  },
};
const declarationKeys: Keys = {
  honoured: 'name internal driver_opts',
  ignored: 'attachable enable_ipv4 enable_ipv6 external ipam labels',
  refused: {
    'a container cannot join a network of its host': 'driver',
  },
};

const bindingOption = 'com.docker.network.bridge.host_binding_ipv4';
/** The options of a network that protect it if they are off, each with the way to get that protection here. */
const protectingOptions: Readonly<Record<string, string>> = {
  'com.docker.network.bridge.enable_icc': 'To keep services apart, give each a network of its own',
  'com.docker.network.bridge.enable_ip_masquerade': 'To close the way out, write internal: true',
};

/** The keys that give a service further host names, and that set how it finds those of others. */
export const networkKeys: Readonly<Record<string, ReadKey>> = {
  container_name: (setting, draft) => addAlias(draft, setting, textOf(setting)),
  networks: readNetworks,
  dns: resolverList('nameServers', 'Use IP addresses without ports, one for each entry.'),
  dns_search: resolverList('searchDomains', 'Use domains such as example.org, one for each entry.'),
  dns_opt: resolverList('resolverOptions', 'Use options such as ndots:2, one for each entry.'),
};

function resolverList(field: 'nameServers' | 'searchDomains' | 'resolverOptions', advice: string): ReadKey {
  const { element } = containerSchema.shape[field].unwrap();
  // An entry is empty if its variable is not set. A dot stands for no search domain.
  const isEmpty = (text: string): boolean => text === '' || (text === '.' && field === 'searchDomains');

  return (list, { container, findings }) => {
    const items = itemsOf(list).filter((item) => !isEmpty(textOf(item).trim()));
    const entries = new Set(findings.each(items, (item) => checked(item, element, textOf(item).trim(), advice)));
    if (entries.size > resolverEntriesMax) invalid(list, `Use at most ${resolverEntriesMax} entries.`);

    if (entries.size > 0) container[field] = [...entries];
  };
}

export function addAlias({ service }: Draft, setting: Setting, alias: string): void {
  const { name, aliases = [] } = service;
  if (alias === '' || alias === name || aliases.includes(alias)) return;
  if (aliases.length === entriesMax) invalid(setting, `Use at most ${entriesMax} names.`);

  service.aliases = [...aliases, checked(setting, hostNameSchema, alias, 'Use letters, digits, dots and dashes.')];
}

export function checkNetwork(name: string, { model, findings }: Draft): void {
  checkKeys(at(model, 'networks', name), declarationKeys, findings);

  for (const option of membersOf(at(model, 'networks', name, 'driver_opts'))) {
    const { key, text = '' } = option;
    const advice = entryOf(protectingOptions, key);

    if (advice !== undefined && /^(0|f|false)$/i.test(text))
      findings.report(option, `${key} cannot be turned off. Remove it. ${advice}.`);
    else if (key !== bindingOption) findings.note(option, `${key} is ignored`);
  }
}

/** Returns the addresses to which the networks of a service bind its ports that name none. */
export function bindingAddressesOf(draft: Draft): readonly string[] {
  return networkKeysOf(draft).flatMap(
    (name) => at(draft.model, 'networks', name, 'driver_opts', bindingOption)?.text ?? [],
  );
}

/** Returns the keys of the networks of a service. */
export function networkKeysOf({ definition }: Draft): readonly string[] {
  const named = membersOf(at(definition, 'networks')).map(({ key }) => key);

  return named.length > 0 ? named : ['default'];
}

/** As with Docker, a container that is only on internal networks has no way out, and no published ports. */
export function readInternal(draft: Draft): void {
  const { definition, model, container, ports, findings } = draft;
  if (!networkKeysOf(draft).every((name) => flagOf(at(model, 'networks', name, 'internal')))) return;

  container.isInternal = true;
  container.udpPorts &&= container.udpPorts.map(({ target }) => ({ target }));
  if (ports.splice(0).length > 0)
    findings.note(definition, `${definition.key} publishes no ports, because its networks are internal`);
}

function readNetworks(group: Setting, draft: Draft): void {
  for (const network of entriesOf(group)) {
    checkKeys(network, attachmentKeys, draft.findings);
    checkNetwork(network.key, draft);

    for (const alias of itemsOf(at(network, 'aliases'))) addAlias(draft, alias, textOf(alias));
  }
}
