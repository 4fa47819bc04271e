import type { DecisionLog } from '../../management/autopilot/index.ts';
import type { Host, InstanceReport } from './instance.ts';
import { crashRecordMs, crashRecordMsMax } from './limits.ts';

/** Records restarts of instances, where `selfman why` finds them. Pauses keep a crash loop from filling the history. */
export class CrashRecorder {
  readonly #log: Pick<DecisionLog, 'begin'>;
  /** The restarts of each instance at the last pass. */
  #restarts = new Map<string, number>();
  /** By application, service and release. */
  readonly #pauses = new Map<string, { readonly ms: number; readonly untilMs: number }>();

  constructor(log: Pick<DecisionLog, 'begin'>) {
    this.#log = log;
  }

  observe(hosts: readonly Host[], nowMs: number): void {
    for (const [name, { untilMs }] of this.#pauses) if (nowMs - untilMs > crashRecordMsMax) this.#pauses.delete(name);

    const before = this.#restarts;
    this.#restarts = new Map();
    for (const { peer, instances } of hosts)
      for (const instance of instances) {
        const { app, id, restarts } = instance;
        this.#restarts.set(`${app} ${id}`, restarts);
        if (restarts > (before.get(`${app} ${id}`) ?? restarts)) this.#record(instance, peer, nowMs);
      }
  }

  #record({ app, service, release, id, restarts, problem }: InstanceReport, peer: string, nowMs: number): void {
    const name = `${app} ${service} ${release}`;
    const pause = this.#pauses.get(name);
    if (pause !== undefined && nowMs < pause.untilMs) return;

    const ms = pause === undefined ? crashRecordMs : Math.min(2 * pause.ms, crashRecordMsMax);
    this.#pauses.set(name, { ms, untilMs: nowMs + ms });

    const action = { kind: 'release', app, before: 0, after: release, isRestart: true } as const;
    const proposal = { action, evidence: { restarts }, expected: {} };
    const times = restarts === 1 ? '' : ` ${restarts} times`;
    const failure = `${id} on peer ${peer} ended${times}${problem && `: ${problem}`}`;
    this.#log.begin({ name: 'instances', axis: 'heal' }, proposal, 'failed', (open) =>
      open?.update('failed', { failure }),
    );
  }
}
