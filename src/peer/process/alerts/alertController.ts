import type { Log } from '../../../foundation/world/index.ts';
import type { GivenSettings } from '../../../management/autopilot/index.ts';
import type { Observation, StoredObservation } from '../../health/index.ts';
import { AlertTracker, assess, isAboutPeer, isObserved, kindOf, type MachineState } from '../../health/index.ts';
import { reportMsMax } from '../core/limits.ts';
import type { Root } from '../core/root.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { SystemPolicy } from '../records/index.ts';
import type { CachedReport } from '../status/index.ts';
import { reasonNotReady } from '../status/index.ts';
import { AlertStateFile } from './alertState.ts';
import type { CallFailure } from './callFailure.ts';
import { Heartbeat } from './heartbeat.ts';
import { callMsMax, senderAfterMs } from './limits.ts';
import { Notifier } from './notifier.ts';
import { type Origin, receivers } from './receivers.ts';
import { isSenderFor } from './sender.ts';

/** The parts of a peer that alerts are made from. */
export interface AlertHost {
  readonly root: Root;
  readonly policy: SystemPolicy;
  readonly status: CachedReport;
  readonly health: {
    readStored(age: 'current'): Promise<StoredObservation>;
    observe(stored: StoredObservation): Promise<Observation>;
  };
}

/** Sends the alerts and the heartbeat to the URLs of the policy. Without any it reads nothing. */
export class AlertController {
  readonly #peer: AlertHost;
  readonly #file: AlertStateFile;
  readonly #log: Log;
  readonly #stopping = new AbortController();
  readonly #notifiers = new Map<string, Notifier>();
  /** By receiver, because a peer may be the sender for only some. */
  readonly #trackers = new Map<string, AlertTracker>();
  readonly #startedMs = performance.now();
  #heartbeat: Heartbeat | undefined;
  #origin: Origin | undefined;
  #isChecking = false;
  /** A failure is logged once while it lasts. */
  #logged: readonly string[] = [];

  /** `path`: the file for its state. */
  constructor(peer: AlertHost, path: string, log: Log) {
    this.#peer = peer;
    this.#file = new AlertStateFile(path);
    this.#log = log;

    const state = this.#file.read();
    for (const [name, receiver] of Object.entries(receivers)) {
      const stored = state.get(name);
      if (stored !== undefined) this.#add(name, new Notifier(receiver, stored.url, stored.accepted));
    }
  }

  get undelivered(): MachineState['undelivered'] {
    return this.#failures.map(([receiver, { reason }]) => ({ receiver, reason }));
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Resolves the alerts about this peer after it has left. No other peer would. */
  async onLeft(): Promise<void> {
    this.stop();

    const origin = this.#origin;
    if (origin === undefined) return;

    const calls = Object.entries(receivers).map(async ([name, receiver]) => {
      const notifier = this.#notifiers.get(name);
      if (notifier === undefined) return;

      const own = notifier.accepted.filter(
        (alert) => isAboutPeer(alert) && alert.id === `${kindOf(alert)}/${origin.peer}`,
      );
      await new Notifier(receiver, notifier.url, own).update([], origin, AbortSignal.timeout(callMsMax));
    });
    await Promise.all(calls);
  }

  async reconcile(): Promise<void> {
    const { lastValues } = this.#peer.policy;
    if (lastValues !== undefined) this.#follow(lastValues);
    if (this.#isChecking || (this.#notifiers.size === 0 && this.#heartbeat === undefined)) return;

    this.#isChecking = true;
    await this.#check().catch((error: Error) =>
      this.#log.note('error', 'alerts', () => `A check failed: ${error.stack}`),
    );
    this.#isChecking = false;
  }

  /** A new URL gets the current alerts too. */
  #follow(policy: GivenSettings): void {
    for (const [name, receiver] of Object.entries(receivers)) {
      const url = policy[receiver.setting];
      if (url === undefined) this.#notifiers.delete(name);
      else if (url !== this.#notifiers.get(name)?.url) this.#add(name, new Notifier(receiver, url, []));
    }

    const { alertHeartbeat: url } = policy;
    if (url !== this.#heartbeat?.url) this.#heartbeat = url === undefined ? undefined : new Heartbeat(url);

    void this.#file.write(this.#notifiers);
  }

  #add(name: string, notifier: Notifier): void {
    this.#notifiers.set(name, notifier);
    this.#trackers.set(name, new AlertTracker(notifier.accepted, performance.now()));
  }

  async #check(): Promise<void> {
    const state = await withTimeLimit(this.#peer.root.state(), reportMsMax);
    const knowsPeers = state !== undefined && performance.now() - this.#startedMs > senderAfterMs;
    const isSender = (receiver: string): boolean => knowsPeers && isSenderFor(receiver, state);

    await this.#notify(isSender);
    await this.#beat(isSender('heartbeat'));
  }

  async #notify(isSender: (receiver: string) => boolean): Promise<void> {
    const active = [...this.#notifiers].filter(
      ([name, { isIdle }]) => isSender(name) || !isIdle || !this.#trackers.get(name)!.isEmpty,
    );
    if (active.length === 0) return;

    const { health } = this.#peer;
    const observation = await health.observe(await health.readStored('current'));
    const origin = { systemId: observation.status.systemId, peer: observation.status.self.name };
    this.#origin = origin;

    const check = {
      conditions: assess(observation).conditions,
      isObserved: (id: string) => isObserved(id, observation),
      monotonicMs: performance.now(),
      wallMs: Date.now(),
    };

    const { signal } = this.#stopping;
    if (signal.aborted) return;

    for (const [name, notifier] of active) {
      const tracker = this.#trackers.get(name)!;
      tracker.update({ ...check, isSender: isSender(name) });

      // Nothing waits for a call, so a receiver that hangs delays no other.
      void notifier.update(tracker.firing, origin, signal).then(() => this.#onSent());
    }
  }

  async #beat(isSender: boolean): Promise<void> {
    const heartbeat = this.#heartbeat;
    if (heartbeat === undefined || (!isSender && heartbeat.failure === undefined)) return;

    const { signal } = this.#stopping;
    const isReady = reasonNotReady(await this.#peer.status.get()) === undefined;
    if (isReady && !signal.aborted) void heartbeat.update(signal).then(() => this.#onSent());
  }

  get #failures(): readonly (readonly [receiver: string, CallFailure])[] {
    const callers = [...this.#notifiers, ['heartbeat', this.#heartbeat] as const];
    return callers.flatMap(([name, caller]) =>
      caller?.failure === undefined ? [] : [[name, caller.failure] as const],
    );
  }

  #onSent(): void {
    if (this.#stopping.signal.aborted) return;
    void this.#file.write(this.#notifiers);

    const failures = this.#failures;
    for (const [name, failure] of failures.filter(([name]) => !this.#logged.includes(name)))
      this.#log.note(
        'warn',
        'alerts',
        () => `A call of alerts.${name} failed: ${failure.reason}. selfman alerts test shows its response.`,
      );
    this.#logged = failures.map(([name]) => name);
  }
}
