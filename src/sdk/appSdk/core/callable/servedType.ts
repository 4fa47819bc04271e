import { versionsOf } from '../savedState.ts';
import type { Activation } from './activation/activation.ts';
import type { BusyComponent, TypeHost } from './activation/activationHost.ts';
import { ComponentTree } from './componentTree.ts';
import { rangeOf } from './keys.ts';
import { busyComponentsMax, loadDecayMs, problemMs } from './limits.ts';
import type { Probe, Request } from './messages.ts';
import { type Claim, OwnedRange } from './ownedRange.ts';
import { Placer, type PlacerHost } from './placement/placer.ts';
import type { Offer } from './placement/ringView.ts';
import type { CallableProgram } from './program.ts';
import type { Services } from './services.ts';
import { ticker } from './ticker.ts';

/** One type of components in an instance that serves it. */
export class ServedType implements TypeHost, PlacerHost {
  readonly name: string;
  readonly services: Services;
  readonly program: CallableProgram;
  readonly tree: ComponentTree;
  readonly placer: Placer;
  readonly ranges = new Map<number, OwnedRange>();
  /** The components that had work since the last tick. */
  readonly #busy = new Set<BusyComponent>();
  readonly #startTicking: () => void;
  #problem: { readonly text: string; readonly atMs: number } | undefined;
  #decayedMs: number;

  constructor(services: Services, program: CallableProgram) {
    this.name = program.definition.name;
    this.services = services;
    this.program = program;
    this.tree = new ComponentTree(services.host, program.definition);
    this.placer = new Placer(services, this);
    this.#startTicking = ticker(services.host, () => this.#tick());
    this.#decayedMs = services.host.steadyMs();
  }

  get hasRoom(): boolean {
    return this.#busy.size < busyComponentsMax;
  }

  get activations(): Activation[] {
    return [...this.ranges.values()].flatMap(({ activations }) => [...activations.values()]);
  }

  /** Lets the loads decay, and returns the entry for the lease. */
  offer(): Offer {
    const nowMs = this.services.host.steadyMs();
    const ranges = [...this.ranges.values()];
    for (const range of ranges) range.load *= Math.exp((this.#decayedMs - nowMs) / loadDecayMs);
    this.#decayedMs = nowMs;

    if (this.#problem !== undefined && nowMs - this.#problem.atMs > problemMs) this.#problem = undefined;

    return {
      type: this.name,
      versions: versionsOf(this.program.definition),
      calls: this.program.calls,
      loads: ranges.map(({ claim, load }) => ({ range: claim.range, load: Math.round(load) })),
      awake: ranges.reduce((sum, { activations }) => sum + activations.size, 0),
      problem: this.#problem?.text,
    };
  }

  /** Returns why the request cannot be handled here, if it cannot. */
  accept(from: string, request: Request): string | undefined {
    const { to, action, method } = request;
    const range = this.ranges.get(rangeOf(to.name));
    if (range === undefined) {
      this.services.directory.refresh();
      return 'Its range is moving.';
    }

    if (action === 'call' && !this.program.calls.includes(method)) {
      this.moveToCapable(to.name, ({ calls }) => calls.includes(method), `it lacks the call ${method}`);
      return `The release that serves it has no call ${method}.`;
    }

    range.wake(to.name).onRequest(from, request);
    return undefined;
  }

  onProbe(from: string, probe: Probe): void {
    const { name } = probe.to;
    this.ranges.get(rangeOf(name))?.activations.get(name)?.onProbe(from, probe);
  }

  onClaimed(claim: Claim, load: number): void {
    this.ranges.set(claim.range, new OwnedRange(this, claim, load, () => this.ranges.delete(claim.range)));
  }

  onBusy(activation: BusyComponent): void {
    this.#busy.add(activation);
    this.#startTicking();
  }

  onProblem(text: string): void {
    if (this.#problem === undefined) this.placer.recordProblem(text);
    this.#problem = { text, atMs: this.services.host.steadyMs() };
  }

  moveToCapable(name: string, isCapable: (offer: Offer) => boolean, reason: string): boolean {
    return this.placer.moveToCapable(rangeOf(name), isCapable, reason);
  }

  close(): void {
    this.placer.close();
    for (const range of this.ranges.values()) range.close();
  }

  #tick(): boolean {
    const nowMs = this.services.host.steadyMs();

    for (const activation of this.#busy) {
      if (activation.isIdle) this.#busy.delete(activation);
      else activation.tick(nowMs);
    }

    return this.#busy.size > 0;
  }
}
