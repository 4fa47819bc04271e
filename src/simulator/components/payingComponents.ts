import { decoded, type Outcome, RangeKeys, storedEvents } from '../../sdk/appSdk/core/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { Actor } from '../workloads/actor.ts';
import type { ClientSystem } from '../workloads/remoteClients.ts';
import type { ChangeRecord } from '../workloads/watchClients.ts';
import { accountProgram, accountType, auditor, handlerMsMax } from './accountProgram.ts';
import { InstanceProcess } from './instanceProcess.ts';
import { type LedgerEntry, ledgerViolations, type ObservedCall, type Payment, paymentKey } from './ledgerCheck.ts';

const payers = ['a', 'b', 'c', 'd', 'e'];
const methods = ['pay', 'pay', 'pay', 'paySlowly', 'payAudited', 'length', 'length'];
const instances = 3;
const callPauseMs = 90;
const faultPauseMs = 1_500;
/** Longer than a lease, so that an owner returns after its ranges were taken. */
const outageMsMax = 6_000;
/** A crash in this moment shows whether a reply has left before its commit. */
const crashAtReplyProbability = 0.02;
const amountMax = 80;
const remindMsMax = 1_500;
const violationsShown = 5;

/** Accounts that pay each other, while their instances stall, die, lose their links and change their release. */
export class PayingComponents extends Actor<ClientSystem> {
  violations: readonly string[] = [];
  readonly #changes: ChangeRecord;
  readonly #processes: InstanceProcess[] = [];
  readonly #calls: ObservedCall[] = [];
  readonly #unanswered = new Map<ObservedCall, InstanceProcess>();
  #started = 0;

  constructor(system: ClientSystem, seed: number, changes: ChangeRecord) {
    super(system, seededRandom(seed, 0x510e527f));
    this.#changes = changes;
  }

  get hasPaid(): boolean {
    return this.#calls.some(({ payment, end }) => payment !== undefined && end?.outcome.kind === 'returned');
  }

  start(): void {
    this.isRunning = true;
    for (let i = 0; i < instances; i++) this.#processes.push(this.#startProcess(1));

    if (this.random.chance(0.5)) this.#splitLater();
    this.#callLater();
    this.#injectFaultLater();
  }

  /** Reads the ledgers. `then` gets false while they are inconsistent, because messages and timers may be under way. */
  readAll(then: (isDone: boolean) => void): void {
    if ([...this.#unanswered.values()].some(({ isDead }) => !isDead)) return then(false);

    const names = [...payers, auditor];
    const ledgers = new Map<string, readonly LedgerEntry[]>();
    let open = names.length;

    for (const name of names) {
      this.#send(this.#processes[0]!, name, 'ledger', undefined, (outcome) => {
        if (outcome.kind === 'returned') ledgers.set(name, JSON.parse(outcome.text));
        if (--open === 0) then(ledgers.size === names.length && this.#check(ledgers));
      });
    }
  }

  #check(ledgers: ReadonlyMap<string, readonly LedgerEntry[]>): boolean {
    const changes = this.#changes.all;
    const keys = [...this.#calls.keys()].flatMap((id) => changes.get(paymentKey(id))?.map(() => id) ?? []);
    const batches = [...changes].flatMap(([key, rows]) => (key.includes(':event:') ? rows : []));
    const events = batches
      .flatMap(({ value }) => (value && decoded(storedEvents, value)?.events) ?? [])
      .map(({ payload }) => Number(payload));

    this.violations = ledgerViolations({ calls: this.#calls, ledgers, keys, events }).slice(0, violationsShown);
    if (this.violations.length > 0) return false;

    for (const one of this.#processes) one.kill();
    return true;
  }

  #startProcess(version: 1 | 2): InstanceProcess {
    const started = new InstanceProcess(this.subject, this.random.fork(), `web-${++this.#started}`);
    started.components.serve(accountProgram(version, started.host), () => {});
    return started;
  }

  /** Draws a border between the fence of a range and its records, so that commits span cells. */
  #splitLater(): void {
    const at = RangeKeys.of({ type: accountType, name: this.random.pick(payers) }).records;
    this.pause(faultPauseMs, () => this.subject.ask({ kind: 'border', at }, outageMsMax, () => {}));
  }

  #callLater(): void {
    this.pause(callPauseMs, () => {
      const from = this.random.pick(this.#processes);
      const method = this.random.pick(methods);
      const payment = method === 'length' ? undefined : this.#nextPayment();
      const call: ObservedCall = { name: this.random.pick(payers), payment, beganMs: this.subject.nowMs };
      this.#calls.push(call);
      this.#unanswered.set(call, from);

      this.#send(from, call.name, method, payment, (outcome) => {
        call.end = { atMs: this.subject.nowMs, outcome };
        this.#unanswered.delete(call);
        this.subject.note('components', method, () => JSON.stringify(call));

        const index = this.#processes.indexOf(from);
        if (this.isRunning && index >= 0 && this.random.chance(crashAtReplyProbability)) this.#replace(index, 'crash');
      });
      this.#callLater();
    });
  }

  #nextPayment(): Payment {
    return {
      id: this.#calls.length,
      to: this.random.pick(payers),
      amount: 1 + this.random.below(amountMax),
      remindAfterMs: this.random.below(remindMsMax),
    };
  }

  #send(
    from: InstanceProcess,
    name: string,
    method: string,
    payment: Payment | undefined,
    done: (outcome: Outcome) => void,
  ): void {
    const to = { type: accountType, name };
    const args = JSON.stringify([payment]);
    from.host.soon(() => from.components.call({ to, action: 'call', method, args, timeoutMs: handlerMsMax }, done));
  }

  #injectFaultLater(): void {
    this.pause(faultPauseMs, () => {
      const index = this.random.below(instances);
      const target = this.#processes[index]!;
      const fault = this.random.pick(['stall', 'stall', 'cut', 'crash', 'release'] as const);
      this.subject.note('nemesis', fault, () => `instance ${index}`);

      if (fault === 'stall') target.stall(this.random.fraction() * outageMsMax);
      else if (fault === 'cut') target.cutOff(this.random.fraction() * outageMsMax);
      else this.#replace(index, fault);

      this.#injectFaultLater();
    });
  }

  #replace(index: number, cause: 'crash' | 'release'): void {
    const old = this.#processes[index]!;
    this.#processes[index] = this.#startProcess(this.random.pick([1, 2] as const));

    if (cause === 'crash') old.kill();
    else old.host.soon(() => old.components.close(() => old.kill()));
  }
}
