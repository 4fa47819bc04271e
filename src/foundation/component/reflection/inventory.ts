import type { Instance } from '../runtime/instance.ts';
import { eachChannel } from '../runtime/portChannels.ts';
import type { PortSide, RuntimePort } from '../runtime/runtimePort.ts';
import { allWithin } from './graph.ts';

/** One version of a definition that runs in a system, as plain data. */
export interface InventoryEntry {
  readonly definition: string;
  readonly version: string;
  /** Number of its instances. */
  readonly count: number;
  /**
   * The components that its instances communicate with through channels, with port and port type. Composites in between
   * are skipped.
   */
  readonly speaksWith: readonly Partner[];
}

/** A component on the other side of a channel: the port and its type, and the component's definition and version. */
export interface Partner {
  readonly port: string;
  readonly type: string;
  readonly definition: string;
  readonly version: string;
}

/** Lists the components within `roots` with their versions, and the components that each communicates with. */
export function inventoryOf(roots: Iterable<Instance>): readonly InventoryEntry[] {
  const entries = new Map<string, { count: number; partners: Map<string, Partner>; first: Instance }>();
  for (const instance of allWithin(roots)) {
    const { name, version } = instance.definition;
    const key = `${name} ${version}`;
    const entry = entries.get(key) ?? { count: 0, partners: new Map<string, Partner>(), first: instance };
    entries.set(key, entry);
    entry.count++;
    for (const partner of instance.runtimePorts.flatMap(partnersOf))
      entry.partners.set(Object.values(partner).join(' '), partner);
  }
  return inOrder(entries).map(({ count, partners, first: { definition } }) => {
    return { definition: definition.name, version: definition.version, count, speaksWith: inOrder(partners) };
  });
}

/** Sorts by key, so that two systems with the same components give the same list. */
function inOrder<V>(entries: ReadonlyMap<string, V>): V[] {
  const keys = [...entries.keys()].sort();
  return keys.map((key) => entries.get(key)!);
}

function partnersOf(runtimePort: RuntimePort): Partner[] {
  const { type } = runtimePort.plan;
  const port = runtimePort.plan.kind === 'attached' ? 'attached' : runtimePort.plan.name;
  const partners: Partner[] = [];
  follow(runtimePort, false, (partner) => {
    const { name, version } = partner.component.definition;
    partners.push({ port, type: type.name, definition: name, version });
  });

  return partners;
}

/**
 * Follows all channels from one side of a runtime port, through composites, to the ports whose components handle or
 * emit events themselves.
 */
function follow(runtimePort: RuntimePort, isInner: boolean, found: (runtimePort: RuntimePort) => void): void {
  for (const channel of eachChannel(runtimePort.endsAt(isInner))) {
    const ends: readonly (PortSide | undefined)[] = [channel.provided, channel.required];
    const other = ends.find(
      (portSide) => portSide !== undefined && (portSide.runtimePort !== runtimePort || portSide.isInner !== isInner),
    );
    if (other === undefined) continue;

    const isPassage =
      other.runtimePort.endsAt(!other.isInner) !== undefined && other.runtimePort.listeners === undefined;
    if (isPassage) follow(other.runtimePort, !other.isInner, found);
    else found(other.runtimePort);
  }
}
