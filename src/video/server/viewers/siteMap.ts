import type { SiteRange } from '../../../apps/hosting/index.ts';
import { bytesOfAddress, networkOf } from './addresses.ts';

/** Viewers in a range with this name do not share. */
const off = 'off';

/** Returns the family and the leading bits of a range or a single address; undefined if it is invalid. */
export function prefixOfRange(range: string): string | undefined {
  const [, address = '', length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(range) ?? [];
  const bits = Array.from(bytesOfAddress(address), (byte) => byte.toString(2).padStart(8, '0')).join('');
  const count = Number(length ?? bits.length);
  return bits === '' || count > bits.length ? undefined : `${bits.length}:${bits.slice(0, count)}`;
}

/** Finds the site of a viewer's address. The narrowest range wins. */
export class SiteMap {
  readonly names: readonly string[];
  readonly #ranges: readonly { readonly prefix: string; readonly name: string }[];

  constructor(ranges: readonly SiteRange[] = []) {
    this.names = [...new Set(ranges.map(({ name }) => name))].filter((name) => name !== off);
    this.#ranges = ranges
      .map(({ range, name }) => ({ prefix: prefixOfRange(range)!, name }))
      .sort((a, b) => b.prefix.length - a.prefix.length);
  }

  /** Returns the name of the range, or else the public network; undefined if the viewer must not share. */
  find(address: string): string | undefined {
    const bits = prefixOfRange(address) ?? '';
    const name = this.#ranges.find(({ prefix }) => bits.startsWith(prefix))?.name;
    return name === off ? undefined : (name ?? networkOf(address));
  }
}
