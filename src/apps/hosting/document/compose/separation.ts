import { at } from './model/setting.ts';
import type { Draft } from './service/draft.ts';
import { networkKeysOf } from './service/networkKeys.ts';

/** As with Docker, two services reach each other only if they share a network. */
export function separateNetworks(drafts: readonly Draft[]): void {
  const networks = new Map(drafts.map((draft) => [draft, networksOf(draft)]));

  for (const [{ container }, own] of networks) {
    const apart = drafts.filter((other) => !networks.get(other)!.some((name) => own.includes(name)));
    if (apart.length > 0) container.apartFrom = apart.map(({ service }) => service.name).sort();
  }
}

/** Two keys with the same `name` are one network. So is an external one without a name, and one that has its key as name. */
function networksOf(draft: Draft): readonly string[] {
  return networkKeysOf(draft).map((key) => {
    const declared = at(draft.model, 'networks', key);
    const external = at(declared, 'external');
    const name = (at(declared, 'name') ?? at(external, 'name'))?.text;

    return name || (external?.text === 'true' ? key : `/${key}`);
  });
}
