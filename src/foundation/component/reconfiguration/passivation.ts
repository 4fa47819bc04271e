import {
  type Bytes,
  bytes,
  encode,
  failure,
  must,
  parse,
  type Result,
  record,
  type Schema,
  success,
  text,
  varint,
} from '../../base/index.ts';
import type { Definition, Handle } from '../definition.ts';
import type { AnyPort, Outside, Ports } from '../port.ts';
import { instanceBehind } from '../runtime/create.ts';
import type { Instance } from '../runtime/instance.ts';
import { eachChannel } from '../runtime/portChannels.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import type { State } from '../state.ts';

/** The schema of a component's state, and the version of that schema. */
export interface Preservation<S> {
  readonly schema: Schema<S>;
  readonly version: number;
}

/** A suspended component: its state, and the channels that keep its events. */
export interface Dormant<P extends Ports, R extends Ports> {
  /** The name of its definition, the version and the state. They can be written to a file or sent to another peer. */
  readonly bytes: Bytes;
  /**
   * Connects the channels to a component with the same ports. It receives all events that arrived meanwhile, in order.
   */
  moor(handle: Handle<P, R>): void;
}

const packed = record({ definition: text, version: varint, state: bytes });

/**
 * Suspends a running component: holds its channels, handles its pending events, saves its state and kills it. The
 * channels remain and keep new events, up to their limit. Fails without any change if the component has children or
 * exports no state, or if it is restarted or killed before it is idle. Events sent to its references afterwards are
 * dropped.
 */
export function passivate<P extends Ports, R extends Ports, S>(
  handle: Handle<P, R, S>,
  preservation: Preservation<S>,
  done: (outcome: Result<Dormant<P, R>, string>) => void,
): void {
  const instance = instanceBehind(handle as unknown as Handle<Ports, Ports>);
  const { path, state, isLeaf, setupResult } = instance;
  if (state !== 'active') return done(failure(`${path} is ${state}: only an active component can be suspended`));
  if (!isLeaf) return done(failure(`${path} has children, so it cannot be suspended`));

  const carried = setupResult.carried;
  if (carried === undefined) return done(failure(`${path} exports no state: return state(...) from its setup`));

  const moorings = mooringsOf(instance);
  for (const { channel } of moorings) channel.hold();

  let isOver = false;
  const goOn = (reason: string): void => {
    isOver = true;
    for (const { channel, isHeld } of moorings) if (!isHeld) channel.resume();
    done(failure(reason));
  };

  instance.onEnd(() => {
    if (!isOver) goOn(`${path} was restarted or killed before it came to rest`);
  });

  const rest = (): void => {
    // A marker of an earlier setup may still arrive.
    if (isOver) return;
    // Handlers registered for the end of the turn are pending work too.
    if (instance.system.countTurnEnd(new Set([instance])) > 0) return instance.system.deferToTurnEnd(instance, rest);

    const known = written(preservation.schema, carried as State<S>);
    if (!known.ok) return goOn(`the state of ${path} cannot be written: ${known.error}`);

    isOver = true;
    for (const { channel, end, isHeld } of moorings) {
      const { provided, required } = channel;
      const other = end === 'provided' ? required : provided;
      // Events that it has sent are delivered now, because nothing tells when it will be resumed.
      if (!isHeld && other !== undefined) channel.passTo(other);
      channel.unplug(end);
    }

    instance.kill();
    const { name } = instance.definition;
    const packet = encode(packed, { definition: name, version: preservation.version, state: known.value });
    done(success({ bytes: packet, moor: (next) => moor(moorings, next) }));
  };

  // All events that were pending before the channels were held are ahead of this one in the queue.
  instance.system.enqueue({ component: instance, name: 'passivate', run: rest }, undefined);
}

function written<S>(schema: Schema<S>, carried: State<S>): Result<Bytes, string> {
  try {
    return success(encode(schema, carried.dump()));
  } catch (error) {
    return failure(error instanceof Error ? error.message : String(error));
  }
}

interface Mooring {
  readonly channel: RuntimeChannel;
  readonly end: 'provided' | 'required';
  readonly kind: 'provides' | 'requires';
  readonly port: string;
  /** The channel was already held before: only the caller that held it may resume it. */
  readonly isHeld: boolean;
}

/** The channels at the ports of a component. */
function mooringsOf({ runtimePorts }: Instance): readonly Mooring[] {
  return runtimePorts.flatMap((runtimePort) => {
    const { kind, name } = runtimePort.plan;
    if (kind === 'attached') return [];
    const end = kind === 'provides' ? ('provided' as const) : ('required' as const);
    return [...eachChannel(runtimePort.endsAt(false))].map((channel) => {
      return { channel, end, kind, port: name, isHeld: channel.isHeld };
    });
  });
}

function moor(moorings: readonly Mooring[], handle: Handle<Ports, Ports>): void {
  for (const { channel, kind, port, isHeld } of moorings) {
    const ports: Readonly<Record<string, Outside<AnyPort, '+'> | Outside<AnyPort, '-'>>> = handle[kind];
    const there = must(
      ports[port],
      () => `${handle.path} ${kind} no port ${port}: ${channel.path} cannot be connected to it`,
    );
    if (channel.state !== 'gone') channel.plug(there);
    if (!isHeld) channel.resume();
  }
}

/**
 * Returns a definition whose first instance begins with the state of a suspended component, from this peer or another.
 * A restart begins without it. Fails if the bytes are invalid, or belong to another definition or version.
 */
export function awakened<P extends Ports, R extends Ports, I, S>(
  definition: Definition<P, R, I, S>,
  packet: Bytes,
  { schema, version }: Preservation<S>,
): Result<Definition<P, R, I, S>, string> {
  const { name } = definition;
  const opened = parse(packed, packet);
  if (!opened.ok) return opened;

  const { value } = opened;
  if (value.definition !== name) return failure(`the bytes belong to definition ${value.definition}, not to ${name}`);
  if (value.version !== version)
    return failure(`the bytes contain the state of ${name} in version ${value.version}, not ${version}`);

  const known = parse(schema, value.state);
  if (!known.ok) return known;

  let isLoaded = false;
  const setup: typeof definition.setup = (context, init) => {
    const carried = definition.setup(context, init);
    if (isLoaded) return carried;
    isLoaded = true;
    must(carried ?? undefined, () => `${name} imports no state: return state(...) from its setup`).load(known.value);
    return carried;
  };

  return success({ ...definition, setup });
}
