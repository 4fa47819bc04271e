import type { GivenSettings } from '../../../autopilot/index.ts';
import {
  AlertTracker,
  assess,
  isAboutPeer,
  isObserved,
  kindOf,
  type MachineState,
  parseMachineReport,
} from '../../../health/index.ts';
import { hasStreams } from '../../../httpApi/index.ts';
import type { Log } from '../../../world/index.ts';
import { reportMsMax } from '../limits.ts';
import type { PeerServices } from '../operations/operation.ts';
import { reasonNotReady } from '../status/readiness.ts';
import { withTimeLimit } from '../timeLimit.ts';
import { AlertStateFile } from './alertState.ts';
import { type CallFailure, textOfFailure } from './call.ts';
import { Heartbeat } from './heartbeat.ts';
import { callMsMax, sendersMax } from './limits.ts';
import { Notifier } from './notifier.ts';
import { type Origin, receivers } from './receivers.ts';

/** Sends the alerts and the heartbeat to the URLs of the policy. Without any it reads nothing. */
export class AlertController {
  readonly #peer: PeerServices;
  readonly #file: AlertStateFile;
  readonly #log: Log;
  readonly #stopping = new AbortController();
  readonly #notifiers = new Map<string, Notifier>();
  #tracker: AlertTracker;
  #heartbeat: Heartbeat | undefined;
  #origin: Origin | undefined;
  #isChecking = false;
  /** A failure is logged once while it lasts. */
  #logged: readonly string[] = [];

  /** `path`: the file for its state. */
  constructor(peer: PeerServices, path: string, log: Log) {
    this.#peer = peer;
    this.#file = new AlertStateFile(path);
    this.#log = log;

    const state = this.#file.read();
    for (const [name, receiver] of Object.entries(receivers)) {
      const stored = state.get(name);
      if (stored !== undefined) this.#notifiers.set(name, new Notifier(receiver, stored.url, stored.accepted));
    }

    this.#tracker = new AlertTracker(
      [...state.values()].flatMap(({ accepted }) => accepted),
      performance.now(),
    );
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
      else if (url !== this.#notifiers.get(name)?.url) this.#notifiers.set(name, new Notifier(receiver, url, []));
    }
    if (this.#notifiers.size === 0) this.#tracker = new AlertTracker([], performance.now());

    const { alertHeartbeat: url } = policy;
    if (url !== this.#heartbeat?.url) this.#heartbeat = url === undefined ? undefined : new Heartbeat(url);

    void this.#file.write(this.#notifiers);
  }

  async #check(): Promise<void> {
    const { health, status } = this.#peer;
    const isSender = await this.#isSender();
    const hasAccepted = [...this.#notifiers.values()].some(({ accepted }) => accepted.length > 0);
    if (!isSender && this.#tracker.isEmpty && !hasAccepted && this.#failures.length === 0) return;

    if (this.#notifiers.size > 0) {
      const observation = await health.observe(await health.readStored('current'));
      this.#tracker.update({
        conditions: assess(observation).conditions,
        isObserved: (id) => isObserved(id, observation),
        isSender,
        monotonicMs: performance.now(),
        wallMs: Date.now(),
      });
    }

    const report = await status.get();
    const origin = { systemId: report.systemId, peer: report.self.name };
    this.#origin = origin;

    const { signal } = this.#stopping;
    if (signal.aborted) return;

    // Nothing waits for a call, so a receiver that hangs delays no other.
    for (const notifier of this.#notifiers.values())
      void notifier.update(this.#tracker.firing, origin, signal).then(() => this.#onSent());

    const mustBeat = (isSender || this.#heartbeat?.failure !== undefined) && reasonNotReady(report) === undefined;
    if (mustBeat) void this.#heartbeat?.update(signal).then(() => this.#onSent());
  }

  /**
   * The sender is the live peer with the lowest id, which needs no majority. Older peers know few conditions, so they do
   * not count. While the calls of the sender fail, as behind a firewall, the next peer sends too.
   */
  async #isSender(): Promise<boolean> {
    const state = await withTimeLimit(this.#peer.root.state(), reportMsMax);
    if (state?.view === undefined) return false;

    const { self, peers } = state.withoutData.leaveOut(state.view);
    const before = peers.filter(
      (peer) => peer.status === 'alive' && peer.id < self && hasStreams(state.versions.of(peer).program),
    );
    if (before.length >= sendersMax) return false;

    return before.every(({ id }) =>
      parseMachineReport(state.health.of(id))?.conditions.some(({ kind }) => kind === 'undelivered'),
    );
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
        () => `A call of alerts.${name} failed: ${textOfFailure(failure)}. It is repeated.`,
      );
    this.#logged = failures.map(([name]) => name);
  }
}
