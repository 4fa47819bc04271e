import { setTimeout as pause } from 'node:timers/promises';
import type { AppPlan } from '../../../apps/hosting/index.ts';
import type { Random } from '../../../foundation/base/index.ts';
import type { OperationReport } from '../../../management/httpApi/index.ts';
import type { RestoreTarget } from '../../../peer/process/points/index.ts';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import { appName, previewName, shopPlan, volumePlan } from '../applications.ts';
import type { Checks } from '../checks/checks.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import {
  cancelWaitMsMax,
  commandPauseMsMax,
  followMs,
  hastyShare,
  lastPatienceMs,
  patienceMsMax,
  previewMsMax,
  previewMsMin,
  rewindMsMax,
  sessionMsMax,
} from '../limits.ts';
import { packageKinds } from '../peer/programModel.ts';
import { Commands, type Outcome } from './commands.ts';
import { visitorKinds, visitors } from './visitors.ts';

export const commandNames = [
  'deploy',
  'secrets',
  'rollback',
  'stop',
  'start',
  'restart',
  'scale',
  'pause',
  'run-job',
  'cancel',
  'restore-database',
  'restore-folder',
  'restore-store',
  'restore-component',
  'preview',
  'convert',
  'drain',
  'visit',
  'lead',
  'domains',
  'back-up',
  'upgrade',
  'point',
  'restore-app',
  'session',
] as const;
export type CommandName = (typeof commandNames)[number];

/** Each pair of commands, including each command with itself. */
export const commandPairs = commandNames.flatMap((one, i) => commandNames.slice(i).map((other) => [one, other]));

export function nameOfPair(pair: readonly CommandName[]): string {
  return pair.toSorted().join(' ');
}

/** Operators who do not know of each other, and so overlap, repeat and interrupt their commands. */
export class Operators {
  /** The commands that were in progress at the same time, by `nameOfPair`. */
  readonly overlaps = new Set<string>();
  readonly #world: HostingWorld;
  readonly #checks: Checks;
  readonly #random: Random;
  readonly #running = new Map<string, CommandName>();
  /** The schema of the last commit of the application. */
  #schema = 1;
  #image = 1;
  readonly #maySleep: boolean;

  constructor(world: HostingWorld, checks: Checks, maySleep: boolean) {
    this.#maySleep = maySleep;
    this.#world = world;
    this.#checks = checks;
    this.#random = world.random.fork();
  }

  /**
   * Begins commands until `endMs` of the monotonic clock, and resolves when the last one has ended. There is one
   * operator for each of the `first` commands, which begin together.
   */
  async work(first: readonly CommandName[], allowed: readonly CommandName[], endMs: number): Promise<void> {
    await pause(this.#random.below(commandPauseMsMax));

    await Promise.all(
      first.map(async (command, i) => {
        const operator = `operator-${i + 1}`;
        await this.#run(operator, command, endMs);

        for (await this.#pause(); performance.now() < endMs; await this.#pause())
          await this.#run(operator, this.#random.pick(allowed), endMs);
      }),
    );
  }

  /** Often ends in the moment in which the other operator acts, as when two jobs of CI begin together. */
  #pause(): Promise<void> {
    const beatMs = commandPauseMsMax - (performance.now() % commandPauseMsMax);

    return pause(this.#random.chance(0.5) ? beatMs : this.#random.below(commandPauseMsMax));
  }

  async #run(operator: string, name: CommandName, endMs: number): Promise<void> {
    const { log } = this.#world;
    for (const other of this.#running.values()) this.overlaps.add(nameOfPair([name, other]));

    this.#running.set(operator, name);
    log.note(operator, 'command', name);

    const patienceMs = Math.min(this.#random.below(patienceMsMax), endMs + lastPatienceMs - performance.now());
    const commands = new Commands(this.#world, patienceMs, this.#random.chance(hastyShare));
    const outcome = await this.#outcomeOf(name, commands);
    this.#running.delete(operator);
    log.note(operator, 'outcome', `${name}: ${Object.values(outcome).join(', ')}`);
  }

  #outcomeOf(name: CommandName, commands: Commands): Promise<Outcome> {
    const random = this.#random;
    const { starts } = this.#checks;

    switch (name) {
      case 'deploy':
        return starts.allow(name, () => commands.deploy(this.#nextPlan()));
      case 'preview':
        return this.#changePreview(commands);
      case 'start':
        return starts.allow(name, () => commands.change(name));
      case 'stop':
      case 'restart':
        return commands.change(name);
      case 'secrets':
        return commands.setSecret(random.hex(4));
      case 'rollback':
        return commands.rollback();
      case 'scale':
        return commands.scale(random.between(1, 3));
      case 'pause':
        return commands.setPaused(random.chance(0.5));
      case 'run-job':
        return commands.runJob();
      case 'cancel':
        return this.#cancel(commands);
      case 'restore-database':
        return this.#restore('database', commands);
      case 'restore-folder':
        return this.#restore('folder', commands);
      case 'restore-store':
        return commands.restoreStore('store', this.#pastMs());
      case 'restore-component':
        return commands.restoreStore('component', this.#pastMs());
      case 'back-up':
        return commands.backUp();
      case 'upgrade':
        return commands.upgrade(random.chance(0.5) ? 'good' : random.pick(packageKinds), random.chance(0.5));
      case 'convert':
      case 'drain':
        return commands[name]();
      case 'visit':
        return visitors[random.pick(visitorKinds)](this.#world).then(() => ({ kind: 'done' }));
      case 'lead':
        return commands.lead(random.pick(this.#world.machines).name);
      case 'domains':
        return commands.setDomains(random.pick([[], ['shop.example.org']]));
      default:
        return this.#outcomeOfPoints(name, commands);
    }
  }

  #outcomeOfPoints(name: 'point' | 'restore-app' | 'session', commands: Commands): Promise<Outcome> {
    if (name === 'session') return commands.openSession(this.#random.below(sessionMsMax));

    return name === 'point' ? commands.takePoint() : commands.restoreApp(this.#restoreTarget());
  }

  /** The last point often undoes the last restore. */
  #restoreTarget(): RestoreTarget {
    const random = this.#random;
    const points = this.#world.points(appName);
    const chosen = points.length === 0 ? [] : [points.at(-1)!, random.pick(points)];

    return random.pick<RestoreTarget>([
      ...chosen.map(({ number }) => ({ kind: 'point', number }) as const),
      { kind: 'release' },
      { kind: 'time', atMs: this.#pastMs() },
    ]);
  }

  #nextVolumePlan(): AppPlan {
    const random = this.#random;

    return volumePlan({
      image: ++this.#image,
      migrates: random.chance(0.8),
      faulty: random.pick([undefined, undefined, 'web', 'web', 'admin', 'mailer'] as const),
      schema: random.chance(0.2) ? this.#schema : undefined,
    });
  }

  #nextPlan(): AppPlan {
    const random = this.#random;
    if (random.chance(0.6)) this.#schema++;
    if (this.#world.hasVolume) return this.#nextVolumePlan();

    const traits = { isFaulty: random.chance(0.2), isBroken: random.chance(0.3), scales: random.chance(0.3) };
    return shopPlan({ ...traits, schema: this.#schema, maySleep: this.#maySleep });
  }

  #changePreview(commands: Commands): Promise<Outcome> {
    const random = this.#random;
    if (this.#world.app(previewName) !== undefined && random.chance(0.2)) return commands.removePreview();

    return commands.deployPreview(this.#nextPlan(), random.between(previewMsMin, previewMsMax));
  }

  #pastMs(): number {
    return Date.now() - this.#random.below(rewindMsMax);
  }

  async #restore(kind: 'database' | 'folder', commands: Commands): Promise<Outcome> {
    let id: string | undefined;
    const outcome = await commands.restore(kind, this.#pastMs(), (begun) => {
      id = begun;
    });

    // The command no longer knows the outcome of a restore that another one has followed.
    if (outcome.kind === 'failed' && outcome.reason.startsWith('Nothing was restored')) this.#checks.data.onFailed(id!);
    return outcome;
  }

  async #cancel(commands: Commands): Promise<Outcome> {
    const random = this.#random;
    const mayAbandon = random.chance(0.5);
    let chosen: OperationReport | undefined;

    // Most operations are short, so the operator waits for one. Only a late one can be abandoned.
    const isWanted = ({ step }: WorkflowRecord): boolean => !mayAbandon || step.isPastReturn;
    const endMs = performance.now() + random.below(cancelWaitMsMax);
    while (performance.now() < endMs && !this.#world.workflows().some(isWanted)) await pause(followMs);

    const outcome = await commands.cancel((all) => {
      chosen = all.length === 0 ? undefined : random.pick(all);
      return chosen;
    }, mayAbandon);

    if (outcome.kind === 'done' && !mayAbandon) this.#checks.data.onFailed(chosen!.id);
    return outcome;
  }
}
