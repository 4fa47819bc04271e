import type { Result } from '../../../foundation/base/index.ts';
import { type Attributes, type Handle, type Ports, packState, System } from '../../../foundation/component/index.ts';
import type { SimpleCommand } from '../../../store/command/index.ts';
import type { AppHost } from './appHost.ts';
import { lossInJson } from './jsonLoss.ts';
import { failingMs, restartMs } from './limits.ts';
import { textOfThrown } from './loopPass.ts';
import {
  type ComponentRecord,
  decisionKey,
  instanceOf,
  type LoopDecision,
  printable,
  putJson,
  stateKey,
} from './records.ts';
import type { RecordView } from './recordView.ts';
import type { Runner, RunnerHost } from './runner.ts';
import { type ComponentProgram, restore, saveOf, schedulerOf } from './savedState.ts';

type Note = Pick<LoopDecision, 'state' | 'text'>;

/** Runs one named component in a system of its own, so that its faults stop no other. */
export class ComponentRunner implements Runner {
  readonly token: number;
  saveProblem: string | undefined;
  readonly #name: string;
  readonly #program: ComponentProgram;
  readonly #host: AppHost;
  readonly #owner: RunnerHost;
  #running: { readonly system: System; readonly handle: Handle<Ports, Ports, unknown, Attributes> } | undefined;
  /** The state and the entry for `why` that are not committed yet. Newer ones replace them. */
  #unsaved: SimpleCommand | undefined;
  #note: Note | undefined;
  #lastNote = '';
  /** The stored attribute values that were applied, as JSON. */
  readonly #attributes = new Map<string, string>();
  #faultMs = Number.NEGATIVE_INFINITY;
  /** The part of its last state that JSON has changed. */
  #loss: string | undefined;
  #isCommitting = false;
  #isStopped = false;
  #onSaved: (() => void) | undefined;
  #cancelLoad: () => void = () => {};

  constructor(name: string, program: ComponentProgram, token: number, host: AppHost, owner: RunnerHost) {
    this.#name = name;
    this.#program = program;
    this.token = token;
    this.#host = host;
    this.#owner = owner;
    this.#load();
  }

  onRecord(_record: ComponentRecord, view: RecordView): void {
    this.#applyAttributes(view);
    this.#commit();
  }

  reflect(): System | undefined {
    return this.#running?.system;
  }

  finish(done: () => void): void {
    this.#save();
    this.stop();
    this.#onSaved = done;
    this.#commit();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelLoad();
    this.#end();
  }

  /** The read follows the takeover, so it returns the last state that any holder can commit (APP-4). */
  #load(): void {
    // After a fault the last kept state must be stored first.
    if (this.#unsaved !== undefined) return this.#loadLater();
    this.#host.call({ kind: 'get', key: stateKey(this.#name) }, (answer) => {
      if (this.#isStopped) return;
      if (answer?.kind !== 'value' && answer?.kind !== 'missing') return this.#loadLater();

      const system = new System({
        scheduler: schedulerOf(this.#host),
        onKeepState: (path) => path === this.#name && this.#save(),
        onFault: ({ path, error }) => this.#host.onError(path, error),
        onHalt: ({ error }) => this.#onFault(`it failed and starts again: ${textOfThrown(error)}`),
      });
      const restored = restore(system, this.#name, this.#program, answer.kind === 'value' ? answer.value : undefined);
      if (!restored.ok) {
        this.#host.onError(this.#name, new Error(`It does not start: ${restored.error.text}.`));
        return this.#onFault(`it does not start: ${restored.error.text}`);
      }

      this.#running = { system, handle: restored.value };
      this.#attributes.clear();

      const view = this.#owner.current()?.view;
      if (view !== undefined) this.#applyAttributes(view);

      const { name, version } = this.#program.definition;
      if (this.#lastNote === '') this.#report('done', `starts as ${name} ${version}`);
      restored.value.start();
    });
  }

  #loadLater(): void {
    this.#cancelLoad = this.#host.after(restartMs, () => this.#load());
  }

  #onFault(text: string): void {
    if (this.#isStopped) return;

    this.#faultMs = this.#host.steadyMs();
    this.#report('failed', text);
    this.#cancelLoad = this.#host.after(0, () => {
      this.#end();
      this.#loadLater();
    });
  }

  #end(): void {
    const running = this.#running;
    this.#running = undefined;
    running?.handle.kill();
  }

  #applyAttributes(view: RecordView): void {
    for (const name of Object.keys(this.#program.definition.attributes)) {
      const attribute = this.#running?.handle.attributes[name];
      const value = view.attributeOf(this.#name, name);
      if (attribute === undefined || value === undefined || this.#attributes.get(name) === JSON.stringify(value))
        continue;

      this.#attributes.set(name, JSON.stringify(value));
      const set = attribute.set(value);
      if (!set.ok) this.#report('failed', `ignores the attribute ${name}: ${set.error}`);
    }
  }

  #save(): void {
    const running = this.#running;
    if (running === undefined || running.system.isHalted) return;

    let save: Result<SimpleCommand, string> | undefined;
    try {
      const packed = packState(running.handle);
      save = packed && saveOf(this.#name, this.#program.definition, packed);
      this.#loss = save?.ok ? lossInJson(packed?.state ?? null, 'state') : undefined;
    } catch (thrown) {
      save = { ok: false, error: `dump failed: ${textOfThrown(thrown)}` };
    }

    this.saveProblem = save?.ok === false ? save.error : undefined;
    if (save?.ok === false) return this.#reportLoss(`is not saved: ${save.error}`);

    this.#unsaved = save?.value;
    if (this.#loss !== undefined) this.#reportLoss(`is saved as JSON, which changes ${this.#loss}. Convert it in dump`);
    this.#commit();
  }

  #reportLoss(text: string): void {
    this.#host.onError(this.#name, new Error(`The component ${text}.`));
    this.#report('failed', text);
  }

  /** A repeated problem is recorded once, even if the numbers in its text differ. */
  #report(state: Note['state'], text: string): void {
    const pattern = text.replace(/\d+/g, '');
    if (pattern === this.#lastNote) return;
    this.#lastNote = pattern;
    this.#note = { state, text: printable(`${this.#name}: ${text}`) };
    this.#commit();
  }

  /** Commits what is due. After a failure, the next read of the records calls this again. */
  #commit(): void {
    if (this.#isCommitting) return;

    const unsaved = this.#unsaved;
    const note = this.#note;
    const record = this.#owner.current()?.record;
    const isLosing = this.saveProblem !== undefined || this.#loss !== undefined;
    const isFailing = isLosing || this.#host.steadyMs() - this.#faultMs < failingMs;
    const isDue = unsaved !== undefined || note !== undefined || isFailing !== (record?.isFailing ?? false);
    if (record === undefined || !isDue) return this.#onSaved?.();

    const number = record.decisions + (note === undefined ? 0 : 1);
    const entry = {
      name: this.#name,
      number,
      atMs: this.#host.nowMs(),
      by: instanceOf(record.holder),
      output: '',
      ...note,
    };
    const writes = [unsaved, note && putJson(decisionKey(this.#name, number), entry)].filter(
      (one) => one !== undefined,
    );
    this.#isCommitting = true;

    this.#owner.commit({ ...record, decisions: number, isFailing }, writes, (isCommitted) => {
      this.#isCommitting = false;
      if (isCommitted && this.#unsaved === unsaved) this.#unsaved = undefined;
      if (isCommitted && this.#note === note) this.#note = undefined;
    });
  }
}
