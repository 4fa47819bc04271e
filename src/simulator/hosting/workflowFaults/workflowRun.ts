import { setTimeout as pause } from 'node:timers/promises';
import { assert } from '../../../foundation/base/index.ts';
import type { TraceFilter } from '../../../foundation/world/simulated/index.ts';
import type { OperationReport, WorkflowKind } from '../../../management/httpApi/index.ts';
import type { Command } from '../../../store/command/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { Checks } from '../checks/checks.ts';
import { watchWorkflows } from '../checks/recordChanges.ts';
import { addVolume } from '../hostingRun.ts';
import { HostingWorld } from '../hostingWorld.ts';
import { quietMsMax, storeWriteMs } from '../limits.ts';
import { Commands, type Outcome } from '../operators/commands.ts';
import type { Delivery, Message } from '../store/storeModel.ts';
import { isMark } from '../store/storeWrites.ts';
import { type Effect, kindsWithVolume, workflowCases } from './cases.ts';
import { type WriteFaultName, writeFaults } from './writeFaults.ts';

/** `write` counts the writes of the workflow from 0. */
export interface Interference {
  readonly fault: WriteFaultName;
  readonly write: number;
}

export interface WorkflowRunReport {
  /** The number of its writes to records and keys. Of the renewals of its lease only the first counts. */
  readonly writes: number;
  /** Missing if it was never stored. */
  readonly end: OperationReport['state'] | undefined;
  /** One sentence each. */
  readonly problems: readonly string[];
  readonly trace: readonly string[];
}

const { workflows, workflowLeases } = systemRecords;
const seed = 1;

/** Runs one workflow in a new world, which behaves the same each time up to the fault. */
export function runWorkflow(kind: WorkflowKind, at?: Interference, trace?: TraceFilter): Promise<WorkflowRunReport> {
  return new WorkflowRun(new HostingWorld(seed, trace), kind, at).run();
}

class WorkflowRun {
  readonly #world: HostingWorld;
  readonly #checks: Checks;
  readonly #kind: WorkflowKind;
  readonly #at: Interference | undefined;
  #id: string | undefined;
  #writes = 0;
  #hasRenewed = false;
  #fault: Promise<OperationReport['state'] | undefined> | undefined;

  constructor(world: HostingWorld, kind: WorkflowKind, at: Interference | undefined) {
    this.#world = world;
    this.#checks = new Checks(world);
    this.#kind = kind;
    this.#at = at;
  }

  async run(): Promise<WorkflowRunReport> {
    const world = this.#world;
    const kind = this.#kind;
    const { log, records, keys } = world;
    if (kindsWithVolume.includes(kind)) addVolume(world);

    await world.run(async () => {
      const { begin, effect } = await workflowCases[kind](world);

      // A command may take a restore point first.
      watchWorkflows(world, ({ after }) => {
        if (after?.kind === kind) this.#id ??= after.id;
      });

      records.intercept = (message) => (this.#isOwnRecordWrite(message) ? this.#onWrite(message) : undefined);
      keys.intercept = (message) => (this.#isOwnKeyWrite(message) ? this.#onWrite(message) : undefined);

      const outcome = await begin(new Commands(world, quietMsMax));
      await world.until(() => world.workflows().length === 0);
      assert(this.#at === undefined || this.#fault !== undefined, 'a run repeats the writes of the one without faults');
      const expected = await this.#fault;

      // A former owner has woken, and may still write.
      await pause(storeWriteMs);
      world.isQuiet = true;
      await this.#checks.settle();
      this.#checkEnd(outcome, effect(), expected);
    });

    const problems = [...log.violations, ...world.stage.violations];
    return { writes: this.#writes, end: this.#end, problems, trace: log.trace.lines() };
  }

  get #end(): OperationReport['state'] | undefined {
    return this.#id === undefined ? undefined : this.#world.endedWorkflow(this.#id)?.state;
  }

  #checkEnd({ kind: outcome }: Outcome, effect: Effect, expected: OperationReport['state'] | undefined): void {
    const { log } = this.#world;
    const end = this.#end;
    const isDone = end === 'done';

    if (effect !== (isDone ? 'whole' : 'none')) log.violate(`OPS-8: its end is ${end}, and its effect is ${effect}`);
    if (expected !== undefined && end !== expected) log.violate(`OPS-6: its end is ${end} in place of ${expected}`);
    if (outcome !== 'open' && (outcome === 'done') !== isDone)
      log.violate(`OPS-2: its end is ${end}, and its command was ${outcome}`);
  }

  /** After its end, a loop deletes the keys of a copy. */
  #isOwnKeyWrite({ caller, command }: Message): boolean {
    return caller.instance === undefined && !isMark(command) && this.#end === undefined;
  }

  /** Whether it begins the workflow, or its owner writes a key or a value that has its id. */
  #isOwnRecordWrite({ caller, command }: Message): boolean {
    const texts = textsOf(command);
    const isOfKind = texts.some((text) => text.includes(`"kind":"${this.#kind}"`));
    if (this.#id === undefined) return isOfKind && texts.some((text) => text.startsWith(workflows.range.from));

    const [record] = this.#world.workflows();
    const isOwner = record !== undefined && (record.owner?.peer ?? caller.node.name) === caller.node.name;
    if (!isOwner || !texts.some((text) => text.includes(record.id))) return false;

    const lease = workflowLeases.at(record.id);
    const isRenewal = this.#world.records.read(lease) !== undefined && texts.includes(lease.key);
    if (isRenewal && this.#hasRenewed) return false;

    this.#hasRenewed ||= isRenewal;
    return true;
  }

  #onWrite({ caller }: Message): Delivery | undefined {
    const world = this.#world;
    const at = this.#at;
    if (this.#writes++ !== at?.write) return undefined;

    const sender = world.machines.find((machine) => machine === caller.node)!;
    world.log.note(sender.name, 'fault', at.fault);

    return (execute) => {
      this.#fault = writeFaults[at.fault]({ world, sender, record: world.workflows()[0], execute });
    };
  }
}

/** Returns the keys and values that a command puts. The end of a workflow puts its report. */
function textsOf(command: Command): readonly string[] {
  if (command.kind === 'transaction') return command.commands.flatMap(textsOf);

  return command.kind === 'put' ? [command.key, Buffer.from(command.value).toString()] : [];
}
