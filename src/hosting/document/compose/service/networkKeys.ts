import { hostNameSchema } from '../../containers/containerSchema.ts';
import { entriesMax } from '../../limits.ts';
import { checkKeys, type Keys } from '../model/keys.ts';
import { at, type Setting } from '../model/setting.ts';
import { checked, entriesOf, invalid, itemsOf, textOf } from '../model/values.ts';
import type { Draft, ReadKey } from './draft.ts';

const attachmentKeys: Keys = {
  honoured: 'aliases',
  ignored: 'priority gw_priority driver_opts',
  refused: {
    'services are reached by their names': 'ipv4_address ipv6_address link_local_ips mac_address interface_name',
  },
};
const declarationKeys: Keys = {
  honoured: 'name',
  ignored: 'attachable driver_opts enable_ipv4 enable_ipv6 external ipam labels',
  refused: {
    'every container can open outbound connections': 'internal',
    'a container cannot join a network of its host': 'driver',
  },
};

/** The keys that give a service further host names. */
export const networkKeys: Readonly<Record<string, ReadKey>> = {
  container_name: (setting, draft) => addAlias(draft, setting, textOf(setting)),
  networks: readNetworks,
};

export function addAlias({ service }: Draft, setting: Setting, alias: string): void {
  const { name, aliases = [] } = service;
  if (alias === '' || alias === name || aliases.includes(alias)) return;
  if (aliases.length === entriesMax) invalid(setting, `Use at most ${entriesMax} names.`);

  service.aliases = [...aliases, checked(setting, hostNameSchema, alias, 'Use letters, digits, dots and dashes.')];
}

export function checkNetwork(name: string, { model, findings }: Draft): void {
  checkKeys(at(model, 'networks', name), declarationKeys, findings);
}

function readNetworks(group: Setting, draft: Draft): void {
  for (const network of entriesOf(group)) {
    checkKeys(network, attachmentKeys, draft.findings);
    checkNetwork(network.key, draft);

    for (const alias of itemsOf(at(network, 'aliases'))) addAlias(draft, alias, textOf(alias));
  }
}
