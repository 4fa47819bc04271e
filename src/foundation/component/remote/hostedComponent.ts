import {
  type AnyDefinition,
  type AnyHandle,
  type Context,
  component,
  crossingsOf,
  type Definition,
  type EventCodec,
  type Handle,
  type Ports,
} from '../index.ts';
import { crossings } from './messages.ts';
import { RemoteEndpoint } from './remoteEndpoint.ts';

/** The options for creating a component on behalf of another peer. */
export interface HostedOptions {
  readonly definition: AnyDefinition;
  readonly init: unknown;
  /** The endpoint exists. From the component's setup on, references in the init can receive events. */
  readonly moored: (remoteEndpoint: RemoteEndpoint) => void;
  /** The component was removed, for whatever reason. */
  readonly failed: () => void;
}

/**
 * Creates a composite of the hosted component and its endpoint, which forwards events between the component and the
 * other peer.
 */
export function hostComponent({
  definition,
  init,
  moored,
  failed,
}: HostedOptions): Definition<Record<never, never>, Record<never, never>, void> {
  return component('guest', {
    setup: (context) => {
      let placed: AnyHandle | undefined;
      const control = (crossing: number): void => (crossing === crossings.start ? placed?.start() : placed?.stop());
      const outside = context.create(surroundings(definition, control, moored));
      const inner: Handle<Ports, Ports> = context.create(definition, init);
      placed = inner;
      for (const name of Object.keys(definition.provides))
        context.connect(inner.provides[name]!, outside.requires[name]!);
      for (const name of Object.keys(definition.requires))
        context.connect(outside.provides[name]!, inner.requires[name]!);
      context.onEnd(failed);
    },
  });
}

function surroundings(
  definition: AnyDefinition,
  control: (crossing: number) => void,
  moored: (remoteEndpoint: RemoteEndpoint) => void,
): Definition<Ports, Ports, void> {
  return component('outside', {
    provides: definition.requires,
    requires: definition.provides,
    setup: (context: Context<Ports, Ports>) => {
      const landing = ({ side, port }: EventCodec) =>
        side === 'provides' ? context.requires[port]! : context.provides[port]!;
      const leaves = crossingsOf(definition, 'says');
      const comes = crossingsOf(definition, 'hears');
      moored(new RemoteEndpoint(context, { leaves, comes, landing, control }));
    },
  });
}
