import { attempt } from '../../../../foundation/base/index.ts';
import { type Path, parsePath, type System } from '../../../../foundation/component/index.ts';
import type { NodeReport } from '../../../../management/httpApi/index.ts';
import type { Inspectable, InspectionRequest } from '../inspection.ts';
import type { RecordView } from '../recordView.ts';
import type { Activation } from './activation/activation.ts';
import type { CallableHost } from './callableHost.ts';
import { type Call, Caller } from './caller.ts';
import { nameInPath } from './componentTree.ts';
import { Exchange } from './exchange.ts';
import { labelOf, rangeOf } from './keys.ts';
import { leaveMsMax, waitMsMax } from './limits.ts';
import { failed, type InstanceMessage, type Outcome } from './messages.ts';
import { Directory } from './placement/directory.ts';
import type { Member } from './placement/ringView.ts';
import type { CallableProgram } from './program.ts';
import { checkRelease } from './releaseCheck.ts';
import { ServedType } from './servedType.ts';
import type { Services } from './services.ts';
import { ticker } from './ticker.ts';

/** The path of an attribute of one name, as the graph reports it. */
const attributePath = /^(?<type>[^/]+)\/(?<pathName>[^/@]+)@(?<name>[^/]+)$/;

/** The callable components of one instance: those that it serves, and its calls (docs/internals/callable-components.md). */
export class CallableComponents implements Inspectable {
  readonly #services: Services;
  readonly #types = new Map<string, ServedType>();
  #records: RecordView | undefined;
  /** `leaving`: its ranges move to others. `finishing`: it takes no new calls of its program. */
  #state: 'open' | 'leaving' | 'finishing' | 'closed' = 'open';

  /** `instance`: its name for people. */
  constructor(host: CallableHost, instance: string) {
    const self = `${instance}~${host.uniqueText()}`;
    const exchange = new Exchange(host, self, (from, message) => this.#onMessage(from, message));
    const directory = new Directory(host, self, { onRenewal: () => this.#onRenewal(), onView: () => this.#onView() });
    this.#services = { self, host, exchange, directory, caller: new Caller(host, directory, exchange) };
  }

  get systems(): readonly System[] {
    return [...this.#types.values()].map(({ tree }) => tree.system);
  }

  /** Joins the ring of a type. `done` is called when its components can be called, or with the reason why not. */
  serve(program: CallableProgram, done: (problem?: string) => void): void {
    const { host, directory } = this.#services;

    checkRelease(host, program, (problem) => {
      if (problem !== undefined || this.#state !== 'open') return done(problem);

      const type = new ServedType(this.#services, program);
      this.#types.set(type.name, type);
      if (this.#records !== undefined) type.tree.readAttributes(this.#records);

      directory.renew();
      this.#awaitPlace(type, done);
    });
  }

  call(call: Call, done: (outcome: Outcome) => void): void {
    if (this.#state === 'open' || this.#state === 'leaving') this.#services.caller.call(call, done);
    else done(failed('unavailable', `Cannot call ${labelOf(call.to)}: the application is closed.`));
  }

  /** Hands the ranges to other instances, and completes the calls in progress. */
  close(done: () => void): void {
    const { host, directory, exchange } = this.#services;
    const endMs = host.steadyMs() + leaveMsMax;
    if (this.#state === 'open') this.#state = 'leaving';
    directory.renew();

    ticker(host, () => {
      if (this.#state !== 'closed' && host.steadyMs() < endMs && !this.#leave()) return true;

      this.abandon();
      exchange.flush();
      directory.close(() => {
        exchange.channel.close();
        done();
      });
      return false;
    })();
  }

  /** Stops all components and fails all calls at once. */
  abandon(): void {
    this.#state = 'closed';
    for (const type of this.#types.values()) type.close();
    this.#services.caller.close();
  }

  onRecords(view: RecordView): void {
    if (view === this.#records) return;

    this.#records = view;
    for (const type of this.#types.values()) {
      if (type.tree.readAttributes(view)) for (const activation of type.activations) activation.applyAttributes();
    }
  }

  /** Wakes the component that a path names, so that the query finds it. */
  prepare({ path }: InspectionRequest): boolean {
    const parsed = parsePath(path);
    const [type, name] = parsed.ok && parsed.value.kind === 'steps' ? parsed.value.steps.map(childNameOf) : [];
    if (type === undefined || name === undefined || name === type) return true;

    return this.#wake(type, name)?.reveal() ?? true;
  }

  saveAttributes(attributes: readonly NodeReport[], done: () => void): void {
    let open = attributes.length + 1;
    const onSaved = (): void => {
      if (--open === 0) done();
    };

    for (const { path, value } of attributes) {
      const { type = '', pathName = '', name = '' } = attributePath.exec(path)?.groups ?? {};
      const activation = this.#wake(type, pathName);

      if (activation === undefined) onSaved();
      else activation.saveAttribute({ name, value: JSON.stringify(value) }, onSaved);
    }

    onSaved();
  }

  /** Undefined unless this instance owns the name. */
  #wake(type: string, pathName: string): Activation | undefined {
    const name = attempt(() => nameInPath(pathName));
    return name === undefined ? undefined : this.#types.get(type)?.ranges.get(rangeOf(name))?.wake(name);
  }

  #awaitPlace(type: ServedType, done: (problem?: string) => void): void {
    const { host, directory, exchange } = this.#services;
    const endMs = host.steadyMs() + waitMsMax;

    ticker(host, () => {
      const { failure } = exchange.channel;
      const isRefused = failure !== undefined && failure.kind !== 'unreachable';
      const isReady = type.placer.hasJoined || this.#state !== 'open';
      if (!isReady && !isRefused && host.steadyMs() < endMs) {
        directory.renew();
        return true;
      }

      done(isReady ? undefined : (failure?.reason ?? directory.problem ?? 'the store does not answer'));
      return false;
    })();
  }

  /** Continues to hand over. Returns whether nothing is left to do. */
  #leave(): boolean {
    const types = [...this.#types.values()];
    const moving = types.filter(({ placer }) => placer.handOver());
    if (moving.length > 0) return false;

    this.#state = 'finishing';
    return !this.#services.caller.isAwaited && types.every((type) => type.activations.every(({ isIdle }) => isIdle));
  }

  #onMessage(from: string, message: InstanceMessage): void {
    const { caller, exchange } = this.#services;
    if (message.kind === 'response') return caller.onResponse(message);

    const type = this.#types.get(message.to.type);
    if (message.kind === 'probe') return type?.onProbe(from, message);

    const refusal = type === undefined ? 'The instance does not serve its type.' : type.accept(from, message);
    if (refusal === undefined) return;

    const outcome: Outcome = { kind: 'redirected', text: refusal };
    exchange.send(from, { kind: 'response', tag: message.tag, outcome, isFinal: false, copies: 1 });
  }

  #onView(): void {
    for (const { placer } of this.#types.values()) placer.reconcile();
    this.#services.caller.resendDue();
  }

  /** An instance takes no lease before it knows the attributes, or while it cannot be reached. */
  #onRenewal(): Member | undefined {
    this.#sleepIdle();
    if (this.#types.size === 0 || this.#records === undefined || !this.#services.exchange.channel.isOpen)
      return undefined;

    const offers = [...this.#types.values()].map((type) => type.offer());
    return { kind: 'member', isLeaving: this.#state !== 'open', offers };
  }

  /** Removes the components from memory that are idle for long, and the least recently used ones if it is short. */
  #sleepIdle(): void {
    const { host } = this.#services;
    const nowMs = host.steadyMs();
    const awake = [...this.#types.values()].flatMap(({ activations }) => activations);

    let excessBytes = awake.reduce((sum, { estimatedBytes }) => sum + estimatedBytes, -host.awakeBytesMax);
    if (excessBytes > 0) awake.sort((a, b) => a.sleepAtMs - b.sleepAtMs);

    for (const activation of awake) {
      if ((excessBytes <= 0 && nowMs < activation.sleepAtMs) || !activation.isIdle) continue;

      excessBytes -= activation.estimatedBytes;
      activation.close();
    }
  }
}

function childNameOf({ axis, test }: Extract<Path, { kind: 'steps' }>['steps'][number]): string | undefined {
  return axis === 'child' && test.kind === 'name' ? test.name : undefined;
}
