import type { Schema } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import { type AnyDefinition, crossingsOf, type Definition, encodeWithRefs, type Ports } from '../index.ts';
import { crossings } from './messages.ts';
import type { RemoteComponents } from './remoteComponents.ts';
import { RemoteEndpoint } from './remoteEndpoint.ts';

/** Where a component runs: on the peer at this address, whose `RemoteComponents` must offer the definition. */
export interface RemoteOptions<I> {
  readonly host: RemoteComponents;
  readonly to: Address;
  readonly init: Schema<I>;
}

/**
 * Returns a definition with the same ports and init whose instances run on another peer. Create, connect and supervise
 * them like local ones. The remote component is created at the first start.
 *
 * Events arrive exactly once and in order, whatever the network does. If the other peer is lost, or the component fails
 * there, it fails here too, and events on the way are lost. A restart requests a new remote component. References in
 * the init and in events work in both directions while the remote component exists.
 */
export function remote<P extends Ports, R extends Ports, I, S>(
  definition: Definition<P, R, I, S>,
  { host: remoteComponents, to, init: initSchema }: RemoteOptions<I>,
): Definition<P, R, I, S> {
  const placed = definition as unknown as AnyDefinition;
  const leaves = crossingsOf(placed, 'hears');
  const comes = crossingsOf(placed, 'says');
  const setup: AnyDefinition['setup'] = (context, init) => {
    const remoteEndpoint = new RemoteEndpoint(context, {
      leaves,
      comes,
      landing: ({ side, port }) => context[side][port]!,
      control: () => {},
    });
    const embark = (): void =>
      remoteEndpoint.board(
        remoteComponents.create({
          to,
          definition: definition.name,
          init: (refCodec) => encodeWithRefs(refCodec, initSchema, init as I),
          post: remoteEndpoint.post,
          deliver: remoteEndpoint.heard.tell,
          confirmed: () => remoteEndpoint.resume(),
          ended: (reason) => remoteEndpoint.fail(new Error(`${context.path} on ${to}: ${reason}`)),
        }),
      );

    context.onStart(() => {
      if (remoteEndpoint.remoteSession === undefined) embark();
      remoteEndpoint.control(crossings.start);
    });

    context.onStop(() => remoteEndpoint.control(crossings.stop));
    context.onEnd(() => remoteEndpoint.remoteSession?.leave());
  };

  return { ...placed, setup } as unknown as Definition<P, R, I, S>;
}
