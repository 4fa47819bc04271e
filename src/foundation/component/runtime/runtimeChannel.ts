import { assert } from '../../base/index.ts';
import type { Channel, ConnectOptions, Select } from '../channel.ts';
import { heldEventsMax } from '../limits.ts';
import type { AnyPort, Outside } from '../port.ts';
import { countEnds, eachChannel } from './portChannels.ts';
import { arrive, emptyPlan, follow } from './route.ts';
import { PortSide } from './runtimePort.ts';
import { type Selection, selectionOf } from './selection.ts';

/** An event that a channel keeps. Requests go to the providing end, indications to the other. */
export interface Held {
  readonly isRequest: boolean;
  readonly slot: number;
  readonly event: unknown;
}

/** A channel at run time. */
export class RuntimeChannel implements Channel<AnyPort> {
  readonly selection: Selection | undefined;
  #provided: PortSide | undefined;
  #required: PortSide | undefined;
  #kept: Held[] | undefined = undefined;
  #isHeld = false;
  #isGone = false;

  constructor(provided: PortSide, required: PortSide, selection: Selection | undefined) {
    this.#provided = provided;
    this.#required = required;
    this.selection = selection;
    provided.add(this);
    required.add(this);
    this.#changed();
  }

  get path(): string {
    return `${this.#provided?.path ?? 'nothing'} -> ${this.#required?.path ?? 'nothing'}`;
  }

  get state(): Channel['state'] {
    if (this.#isGone) return 'gone';
    if (this.#provided === undefined || this.#required === undefined) return 'unplugged';
    return this.#isHeld ? 'held' : 'open';
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  get isOpen(): boolean {
    return this.state === 'open';
  }

  get waiting(): number {
    return this.#kept?.length ?? 0;
  }

  get provided(): PortSide | undefined {
    return this.#provided;
  }

  get required(): PortSide | undefined {
    return this.#required;
  }

  /** The port side at the other end. */
  across(from: PortSide): PortSide | undefined {
    return from === this.#provided ? this.#required : this.#provided;
  }

  hold(): void {
    if (this.#isGone || this.#isHeld) return;
    this.#isHeld = true;
    this.#forget();
    this.#changed();
  }

  resume(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    this.#open();
    this.#changed();
  }

  unplug(end: 'provided' | 'required'): void {
    const portSide = end === 'provided' ? this.#provided : this.#required;
    if (portSide === undefined || this.#isGone) return;

    this.#forget();
    portSide.remove(this);
    if (end === 'provided') this.#provided = undefined;
    else this.#required = undefined;
    changed(portSide);
    this.#changed();
  }

  plug(port: Outside<AnyPort, '+'> | Outside<AnyPort, '-'>): void {
    const portSide = faceBehind(port);
    const there = this.#provided ?? this.#required;
    assert(!this.#isGone, () => `the channel was disconnected: it cannot be plugged into ${portSide.path}`);
    if (portSide === this.#provided || portSide === this.#required) return;

    const isFree = portSide.isPositive ? this.#provided === undefined : this.#required === undefined;
    assert(isFree, () => `${this.path} has no free end for ${portSide.path}`);
    if (there !== undefined) checkPair(portSide, there);
    if (portSide.isPositive) this.#provided = portSide;
    else this.#required = portSide;
    portSide.add(this);
    this.#open();
    this.#changed();
  }

  disconnect(): void {
    if (this.#isGone) return;

    this.#forget();
    this.#provided?.remove(this);
    this.#required?.remove(this);
    this.#isGone = true;
    this.#kept = undefined;
    this.#changed();
  }

  /** Takes over the events that another channel of the same type keeps, ahead of its own. */
  inherit(from: RuntimeChannel): void {
    const kept = from.#kept ?? [];
    from.#kept = undefined;
    this.#kept = [...kept, ...(this.#kept ?? [])];
    this.#open();
  }

  /** Keeps an event that would pass if the channel were open. */
  keep(held: Held): void {
    this.#kept ??= [];
    assert(
      this.#kept.length < heldEventsMax,
      () => `${this.path} keeps ${heldEventsMax} events already: it was held for too long`,
    );
    this.#kept.push(held);
    (this.#provided ?? this.#required)?.runtimePort.component.system.keptByChange?.push(this);
  }

  /** Removes the event that was kept last, because the step that sent it was undone. */
  forgetLast(): void {
    this.#kept?.pop();
  }

  /**
   * Delivers the events kept for one end although the channel is not open: their sender is about to be removed, and
   * they were sent before.
   */
  passTo(portSide: PortSide): void {
    const kept = this.#kept ?? [];
    this.#kept = kept.filter(({ isRequest }) => isRequest !== portSide.isPositive);
    for (const held of kept) if (held.isRequest === portSide.isPositive) pass(held, portSide);
  }

  /**
   * Delivers the kept events and then opens the channel. Handlers never run in between, so no event can overtake
   * another.
   */
  #open(): void {
    if (!this.isOpen) return;
    this.#forget();
    const kept = this.#kept;
    this.#kept = undefined;
    for (const held of kept ?? []) pass(held, (held.isRequest ? this.#provided : this.#required)!);
  }

  #changed(): void {
    if (this.#provided !== undefined) changed(this.#provided);
    if (this.#required !== undefined) changed(this.#required);
  }

  #forget(): void {
    this.#provided?.runtimePort.forgetLeaving(this.#provided.isInner);
    this.#required?.runtimePort.forgetLeaving(this.#required.isInner);
  }
}

function pass({ isRequest, slot, event }: Held, to: PortSide): void {
  const plan = emptyPlan();
  arrive(to, { isRequest, slot }, plan);
  follow(plan, isRequest, slot, event);
}

function changed({ runtimePort: { component } }: PortSide): void {
  component.system.markChanged(component);
}

/** Connects two ports by a channel. Throws if they cannot be connected, with the reason. */
export function connect(
  provided: Outside<AnyPort, '+'>,
  required: Outside<AnyPort, '-'>,
  options: ConnectOptions<AnyPort>,
): RuntimeChannel {
  return join(faceBehind(provided), faceBehind(required), options.select);
}

export function join(provided: PortSide, required: PortSide, select: Select<AnyPort> | undefined): RuntimeChannel {
  assert(
    provided.isPositive,
    () => `${provided.path} requires its service: it cannot stand where a provided port must`,
  );
  assert(
    !required.isPositive,
    () => `${required.path} provides its service: it cannot stand where a required port must`,
  );
  checkPair(provided, required);

  const where = () => `the channel of ${provided.path} and ${required.path}`;
  const selection = select === undefined ? undefined : selectionOf(provided.type, select, where);
  checkFree(provided, required, selection);
  return new RuntimeChannel(provided, required, selection);
}

function checkFree(a: PortSide, b: PortSide, selection: Selection | undefined): void {
  const [fewer, other] = countEnds(a.portChannels) < countEnds(b.portChannels) ? [a, b] : [b, a];
  for (const channel of eachChannel(fewer.portChannels)) {
    assert(
      channel.across(fewer) !== other || !isSame(channel.selection, selection),
      () => `${a.path} and ${b.path} are connected already`,
    );
  }
}

export function faceBehind(outside: Outside<AnyPort, '+' | '-'>): PortSide {
  assert(outside instanceof PortSide, () => `${String(outside?.path)} is not a port of a component handle`);
  return outside;
}

function checkPair(a: PortSide, b: PortSide): void {
  assert(
    a.type === b.type,
    () => `${a.path} is a ${a.type.name} and ${b.path} is a ${b.type.name}: they cannot connect`,
  );
  checkAlive(a);
  checkAlive(b);
  assert(
    a.runtimePort.component.system === b.runtimePort.component.system,
    () => `${a.path} and ${b.path} belong to two systems: they cannot connect`,
  );
}

function checkAlive(portSide: PortSide): void {
  const isAlive = portSide.runtimePort.component.state !== 'destroyed';
  assert(isAlive, () => `${portSide.path} belongs to a component that was killed: it cannot be connected`);
}

function isSame(a: Selection | undefined, b: Selection | undefined): boolean {
  return a === b || (a?.event === b?.event && a?.field === b?.field && a?.value === b?.value);
}
