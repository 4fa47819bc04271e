import { parentPort, threadId, workerData } from 'node:worker_threads';
import { assert, must } from '../../base/index.ts';
import {
  type AnyDefinition,
  type Context,
  component,
  crossingsOf,
  type EventCodec,
  emitDecoded,
  type Fault,
  onDecoded,
  type Ports,
  System,
} from '../index.ts';
import { Inbox } from './inbox.ts';
import { Outbox } from './outbox.ts';
import { SharedRingBuffer } from './sharedRingBuffer.ts';
import type { WorkerControl, WorkerInit } from './workerMessages.ts';

/** The range of numbers for each system. Systems of one process have distinct numbers up to 2^53. */
const numbersPerThread = 2 ** 32;

const port = must(parentPort, 'this module only runs in a worker');
const order = workerData as WorkerInit;
const tell = (workerControl: WorkerControl): void => port.postMessage(workerControl);

/** Reports the first fault and ends the worker. The component's owner decides what happens next. */
function fail({ path, event, error }: Fault): void {
  tell({ kind: 'fault', path, event, message: error instanceof Error ? error.message : String(error) });
  port.close();
}

async function load(): Promise<AnyDefinition> {
  const { module, name } = order;
  const exported = ((await import(module)) as Readonly<Record<string, AnyDefinition | undefined>>)[name];
  assert(exported?.setup !== undefined, () => `${module} exports no component ${name}`);
  return exported;
}

/**
 * The environment of the component in this worker: forwards its events to the other thread, and emits those that
 * arrive.
 */
function surroundings(
  definition: AnyDefinition,
  listen: (workerControl: (workerControl: WorkerControl) => void) => void,
): AnyDefinition {
  return component('outside', {
    provides: definition.requires,
    requires: definition.provides,
    setup: (context: Context<Ports, Ports>, _init: unknown) => {
      const inside = ({ side, port: name }: EventCodec) =>
        side === 'provides' ? context.requires[name]! : context.provides[name]!;
      const says = crossingsOf(definition, 'says');
      const outbox = new Outbox(context, new SharedRingBuffer(order.says), says, tell);
      for (const [index, crossing] of says.entries())
        onDecoded(inside(crossing), crossing, (payload) => outbox.send(index, payload));

      const deliver = (crossing: EventCodec, payload: unknown): void =>
        emitDecoded(inside(crossing), crossing, payload);
      const inbox = new Inbox(new SharedRingBuffer(order.hears), crossingsOf(definition, 'hears'), deliver, tell);
      listen(({ kind }) => {
        if (kind === 'work') inbox.work();
        else if (kind === 'room') outbox.resume();
      });
    },
  });
}

function run(definition: AnyDefinition): void {
  const system = new System({
    scheduler: {
      nowMs: () => performance.now(),
      wake: (act) => void setImmediate(act),
      after: (delayMs, act) => void setTimeout(act, delayMs),
    },
    numbersFrom: threadId * numbersPerThread,
    onHalt: fail,
  });
  const root = component('worker', {
    setup: (context) => {
      const placed = context.create(definition, order.init);
      const outside = context.create(
        surroundings(definition, (hear) => port.on('message', hear)),
        undefined,
      );
      for (const name of Object.keys(definition.provides))
        context.connect(placed.provides[name]!, outside.requires[name]!);
      for (const name of Object.keys(definition.requires))
        context.connect(outside.provides[name]!, placed.requires[name]!);

      port.on('message', ({ kind }: WorkerControl) => {
        if (kind === 'start') placed.start();
        else if (kind === 'stop') placed.stop();
      });
    },
  });
  system.create(root).start();
}

load().then(run, (error: unknown) => fail({ path: order.name, event: 'loading', error }));
