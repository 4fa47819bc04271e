import type { Container } from '../../../../hosting/index.ts';
import type { ProcessGroup } from '../../../machine/index.ts';
import { firstClientPort, portsMax } from '../limits.ts';
import { ListenerWatch } from './listenerWatch.ts';

/** The ports of a container that others can reach. */
export class ContainerPorts {
  readonly #watches = { tcp: new ListenerWatch('tcp'), udp: new ListenerWatch('udp') };
  readonly #settings: Container;
  readonly #onChange: () => void;
  tcp: readonly number[] = [];
  udp: readonly number[] = [];
  hasListened = false;

  constructor(settings: Container, onChange: () => void) {
    this.#settings = settings;
    this.#onChange = onChange;
  }

  /** Whether it listens for TCP. Others do not learn that. */
  async isListening({ id }: ProcessGroup): Promise<boolean> {
    return (await this.#watches.tcp.portsAt(id)).length > 0;
  }

  /** Returns the TCP ports. */
  async read(group: ProcessGroup, isUrgent = false): Promise<readonly number[]> {
    const tcp = await this.#watches.tcp.portsAt(group.id, isUrgent);
    const udp = await this.#watches.udp.portsAt(group.id, isUrgent);
    if (group.hasEnded) return [];

    const { image, port, udpPorts = [] } = this.#settings;
    const declaredUdp = new Set(udpPorts.map(({ target }) => target));
    const isDeclaredUdp = (one: number): boolean => declaredUdp.has(one);
    const before = `${this.tcp} ${this.udp}`;

    this.tcp = limited(tcp, (one) => one === port || image!.ports.includes(one));
    this.udp = limited(
      udp.filter((one) => one < firstClientPort || isDeclaredUdp(one)),
      isDeclaredUdp,
    );
    this.hasListened ||= this.tcp.length > 0;

    if (`${this.tcp} ${this.udp}` !== before) this.#onChange();
    return this.tcp;
  }

  clear(): void {
    this.tcp = [];
    this.udp = [];
  }
}

/** Declared ports come first, in case there are too many. */
function limited(ports: readonly number[], isDeclared: (port: number) => boolean): readonly number[] {
  return ports.toSorted((a, b) => Number(isDeclared(b)) - Number(isDeclared(a)) || a - b).slice(0, portsMax);
}
