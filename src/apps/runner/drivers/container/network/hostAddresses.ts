import { readProcFile } from '../../../machine/index.ts';

/**
 * Returns the IPv4 addresses of this machine, except those of loopback. Node's own list omits a link without a
 * carrier, such as an idle bridge, whose address is reachable all the same.
 */
export function hostAddresses(routes = readProcFile('self', 'net/fib_trie')): readonly string[] {
  const local = routes.split('|-- ').filter((leaf) => /^\s*\/32 host LOCAL/m.test(leaf));
  const addresses = local.map((leaf) => leaf.slice(0, leaf.indexOf('\n')));

  return [...new Set(addresses)].filter((address) => !address.startsWith('127.'));
}
