import { Worker } from 'node:worker_threads';
import { assert } from '../../base/index.ts';
import { type Context, type EventCodec, emitDecoded, type Ports } from '../index.ts';
import { Inbox } from './inbox.ts';
import { Outbox } from './outbox.ts';
import { SharedRingBuffer } from './sharedRingBuffer.ts';
import type { WorkerControl, WorkerInit } from './workerMessages.ts';

/** The worker of a component, seen from its owner's thread. It is created when the component first starts. */
export class WorkerProxy {
  readonly #context: Context<Ports, Ports>;
  readonly #order: Omit<WorkerInit, 'hears' | 'says'>;
  readonly #hears: SharedRingBuffer;
  readonly #says: SharedRingBuffer;
  readonly #outbox: Outbox;
  readonly #inbox: Inbox;
  readonly #failed: (error: unknown) => void;
  #worker: Worker | undefined;
  #isOver = false;

  constructor(
    context: Context<Ports, Ports>,
    workerInit: Omit<WorkerInit, 'hears' | 'says'>,
    crossings: { readonly hears: readonly EventCodec[]; readonly says: readonly EventCodec[] },
    ringBytes: number,
  ) {
    this.#context = context;
    this.#order = workerInit;
    this.#hears = SharedRingBuffer.create(ringBytes);
    this.#says = SharedRingBuffer.create(ringBytes);

    const tell = (workerControl: WorkerControl): void => this.#worker?.postMessage(workerControl);
    this.#outbox = new Outbox(context, this.#hears, crossings.hears, tell);
    this.#inbox = new Inbox(this.#says, crossings.says, (crossing, event) => this.#say(crossing, event), tell);
    this.#failed = context.ref<unknown>((error) => {
      throw error;
    }).tell;
  }

  send(index: number, event: unknown): void {
    assert(!this.#isOver, () => `the worker of ${this.#context.path} has ended`);
    this.#outbox.send(index, event);
  }

  start(): void {
    this.#worker ??= this.#startWorker();
    this.#worker.postMessage({ kind: 'start' } satisfies WorkerControl);
    this.#outbox.flush();
  }

  stop(): void {
    this.#worker?.postMessage({ kind: 'stop' } satisfies WorkerControl);
  }

  end(): void {
    this.#isOver = true;
    this.#inbox.close();
    void this.#worker?.terminate();
  }

  #startWorker(): Worker {
    const workerInit: WorkerInit = { ...this.#order, hears: this.#hears.shared, says: this.#says.shared };
    const worker = new Worker(new URL('./workerMain.js', import.meta.url), { workerData: workerInit });
    worker.on('message', (workerControl: WorkerControl) => this.#hear(workerControl));
    worker.on('error', (error) => this.#fail(error));
    worker.on('exit', (code) => this.#fail(new Error(`the worker of ${this.#context.path} ended with code ${code}`)));
    return worker;
  }

  #hear(workerControl: WorkerControl): void {
    if (this.#isOver) return;
    if (workerControl.kind === 'work') this.#inbox.work();
    else if (workerControl.kind === 'room') this.#outbox.resume();
    else if (workerControl.kind === 'fault')
      this.#fail(
        new Error(`${workerControl.path} failed in its worker, at ${workerControl.event}: ${workerControl.message}`),
      );
  }

  /** Handles the end of the worker once, although several events can report it. */
  #fail(error: unknown): void {
    if (this.#isOver) return;
    this.end();
    if (!this.#outbox.break(error)) this.#failed(error);
  }

  #say(crossing: EventCodec, payload: unknown): void {
    emitDecoded(this.#context[crossing.side][crossing.port]!, crossing, payload);
  }
}
