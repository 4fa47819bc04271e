import { setTimeout as pause } from 'node:timers/promises';
import { parseAppFile } from '../../apps/hosting/document/index.ts';
import { assert, failure, type Result, success } from '../../foundation/base/index.ts';
import { parsePolicy } from '../../management/autopilot/document/index.ts';
import {
  type Changed,
  isRollingOut,
  mustWaitFor,
  outcomeIsOpen,
  progressOfRestore,
} from '../../management/httpApi/index.ts';
import { appName, databaseName, type HostingWorld } from './hostingWorld.ts';
import { followMs } from './limits.ts';
import { migrationCommand } from './migration.ts';
import { faultyCommand, jobCommand } from './runnerModel.ts';
import type { SimulatedPeer } from './simulatedPeer.ts';

/** `open`: the operator has pressed Ctrl-C, or lost contact. `refused`: a peer has answered the request with an error. */
export type Outcome =
  | { readonly kind: 'done' | 'open' }
  | { readonly kind: 'refused' | 'failed'; readonly reason: string };

export interface Release {
  /** The version of the schema that its release command creates. */
  readonly schema: number;
  readonly isFaulty: boolean;
}

const by = 'an operator';

type Progress = Result<'running' | 'done', string>;

/** The commands of the CLI without HTTP: each sends one request, and then follows the progress. */
export class Commands {
  readonly #world: HostingWorld;
  readonly #endMs: number;

  /** The operator presses Ctrl-C after `patienceMs`. */
  constructor(world: HostingWorld, patienceMs: number) {
    this.#world = world;
    this.#endMs = performance.now() + patienceMs;
  }

  setPolicy(text: string): Promise<Outcome> {
    const values = parsePolicy(text);
    assert(values.ok, 'the policy of a simulation is valid');

    return this.#send(({ policy }) => policy.write(text, values.value));
  }

  deploy({ schema, isFaulty }: Release): Promise<Outcome> {
    const text = `
services:
  web: { command: ${isFaulty ? faultyCommand : 'serve'}, instances: 2, depends_on: [db], secrets: [LEVEL] }
  db: { store: postgres }
release: ${migrationCommand(schema)}
jobs:
  report: { command: ${jobCommand}, schedule: "* * * * *" }
`;
    const plan = parseAppFile(text);
    assert(plan.ok, 'the application of a simulation is valid');

    const deployment = { plan: plan.value, packed: Buffer.from(text), build: '', mayLeaveData: false };
    const left = new AbortController();
    const client = { print: async () => undefined, left: left.signal };
    setTimeout(() => left.abort(), this.#endMs - performance.now());

    return this.#send(
      ({ apps }) => apps.deploy(appName, deployment, client),
      (release) => this.#followRollout({ release }),
    );
  }

  setSecret(value: string): Promise<Outcome> {
    return this.#change(({ apps }) => apps.admin.setSecrets(appName, { LEVEL: value }));
  }

  rollback(): Promise<Outcome> {
    return this.#change(({ apps }) => apps.admin.rollback(appName, undefined, by, true));
  }

  change(what: 'start' | 'stop' | 'restart'): Promise<Outcome> {
    return this.#change(({ apps: { lifecycle } }) =>
      what === 'stop' ? lifecycle.stop(appName, by) : lifecycle[what](appName),
    );
  }

  scale(count: number): Promise<Outcome> {
    return this.#change(({ apps }) => apps.admin.scale(appName, 'web', { min: count, max: count }));
  }

  /** `atMs`: in milliseconds since 1970. `onBegun` gets the id of the restore. */
  restore(atMs: number, onBegun: (id: string) => void): Promise<Outcome> {
    return this.#send(
      ({ data }) => data.admin.restore(databaseName, { atMs }, { by }),
      (set) => {
        assert(set.kind === 'database', 'the application has a database');
        const id = set.restore!.id!;
        onBegun(id);

        return this.#follow(async ({ data }) => {
          const reports = await data.admin.list();
          return reports.ok ? progressOfRestore(reports.value[0]!, id) : success('running');
        });
      },
    );
  }

  #change(request: (peer: SimulatedPeer) => Promise<Result<Changed, string>>): Promise<Outcome> {
    return this.#send(request, (changed) => this.#followRollout(changed));
  }

  async #followRollout({ release }: Changed): Promise<Outcome> {
    if (release === undefined) return { kind: 'done' };

    return this.#follow(async ({ apps }) => {
      const reports = await apps.list();
      const app = reports.ok ? reports.value[0] : undefined;
      if (app === undefined || (app.rollout?.to === release && isRollingOut(app))) return success('running');

      return app.release === release ? success('done') : failure(app.rollout?.reason || 'it was replaced');
    });
  }

  async #send<T>(
    request: (peer: SimulatedPeer) => Promise<Result<T, string>>,
    follow?: (response: T) => Promise<Outcome>,
  ): Promise<Outcome> {
    let response = await this.#ask(request);
    for (; response?.ok === false && response.error.startsWith(mustWaitFor); response = await this.#ask(request)) {
      if (performance.now() > this.#endMs) break;
      await pause(followMs);
    }

    if (response === undefined || (!response.ok && response.error.startsWith(outcomeIsOpen))) return { kind: 'open' };
    if (!response.ok) return { kind: 'refused', reason: response.error };

    return follow?.(response.value) ?? { kind: 'done' };
  }

  async #follow(read: (peer: SimulatedPeer) => Promise<Progress>): Promise<Outcome> {
    for (; performance.now() < this.#endMs; await pause(followMs)) {
      const progress = await this.#ask(read);
      if (progress?.ok === false) return { kind: 'failed', reason: progress.error };
      if (progress?.value === 'done') return { kind: 'done' };
    }

    return { kind: 'open' };
  }

  async #ask<T>(request: (peer: SimulatedPeer) => Promise<T>): Promise<T | undefined> {
    const { machines, random } = this.#world;
    const running = machines.filter(({ isRunning }) => isRunning);

    return running.length === 0 ? undefined : random.pick(running).request(request);
  }
}
