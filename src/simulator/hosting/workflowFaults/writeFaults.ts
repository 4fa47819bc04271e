/** The faults that can meet one write of a workflow. None depends on its kind. */
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { quietMsMax } from '../limits.ts';
import type { Machine } from '../machine.ts';
import { Commands } from '../operators/commands.ts';

/** A write that has arrived at the store. */
export interface HeldWrite {
  readonly world: HostingWorld;
  readonly sender: Machine;
  /** Missing if this write begins the workflow. */
  readonly record: WorkflowRecord | undefined;
  /** Returns a function that sends the reply. */
  execute(): () => void;
}

/** Resolves when the fault has ended, with the only end that the workflow may have. Undefined: any. */
type WriteFault = (write: HeldWrite) => Promise<'done' | 'cancelled' | undefined>;

const downMs = 5_000;
/** Another peer can take over and finish within this time. */
const pauseMs = 40_000;

export const writeFaults = {
  async 'killed before'({ sender }) {
    await restart(sender);
    return undefined;
  },

  async 'killed after'({ sender, execute }) {
    execute();
    await restart(sender);
    return undefined;
  },

  async 'reply lost'({ world, record, execute }) {
    execute();

    // The write that begins the workflow may have met a conflict.
    return (record ?? world.workflows()[0]) === undefined ? undefined : 'done';
  },

  /** The write arrives as late as it can. */
  async 'owner paused'({ sender, execute }) {
    sender.pause(pauseMs);
    await pause(pauseMs);

    execute()();
    return undefined;
  },

  async cancelled({ world, record, execute }) {
    const commands = new Commands(world, quietMsMax);
    const outcome = await commands.cancel((all) => all.find(({ id }) => id === record?.id), false);
    execute()();

    const mustRefuse = record === undefined || record.step.isPastReturn;
    if (outcome.kind !== (mustRefuse ? 'refused' : 'done')) world.log.violate(`OPS-8: cancel was ${outcome.kind}`);

    return mustRefuse ? 'done' : 'cancelled';
  },
} satisfies Readonly<Record<string, WriteFault>>;

export type WriteFaultName = keyof typeof writeFaults;

async function restart(machine: Machine): Promise<void> {
  machine.crash();
  await pause(downMs);
  machine.start();
}
