import {
  type AddressPlan,
  AddressRules,
  canLeave,
  type DnsPeer,
  isAlive,
  type PeerAddress,
} from '../../../apps/hosting/index.ts';
import { levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { entriesOfList, LoopControl, type LoopReport } from '../../../management/autopilot/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type DnsState, parseMachineReport } from '../../health/index.ts';
import type { PeerState } from '../../index.ts';
import { problemLengthMax } from '../core/limits.ts';
import { type RecordStore, recordClientOf } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { MaintenanceTerm } from '../records/index.ts';
import { dnsCheckMs, dnsPassMs, dnsRetryAfterMsMax, dnsRetryMs, dnsRetryMsMax, idleDnsPassMs } from './limits.ts';
import { type ComparedSet, type Comparison, ManagedNames } from './managedNames.ts';
import { RateLimitError } from './provider.ts';
import { foreignSetsIn, untrustedNamesIn } from './recordWarnings.ts';

/** The last findings and changes of the manager. */
export interface DnsRecord extends DnsState {
  readonly owners: AddressPlan['owners'];
  /** The peers that resolvers may still name, and that would leave DNS if they were drained. */
  readonly resolved: readonly string[];
}

export const noDnsRecord: DnsRecord = { owners: {}, resolved: [] };

/** The state of one term as the manager, under one policy. */
interface Term {
  readonly settings: string;
  readonly rules: AddressRules;
  record: DnsRecord;
  /** The plan of the last comparison, and the monotonic times of the next one for that plan and for any. */
  compared?: string;
  checkAtMs: number;
  retryAtMs: number;
  failures: number;
  error?: string | undefined;
  /** The records of the last comparison. */
  sets: readonly ComparedSet[];
  /** By address: until when resolvers may have it. Infinity while it is in DNS. */
  readonly cachedUntilMs: Map<string, number>;
}

/** Keeps the addresses of the peers that serve in DNS. Only the manager acts. */
export class DnsLoop {
  readonly #root: Root;
  readonly #manager: MaintenanceTerm;
  readonly #control: LoopControl;
  #names: { readonly settings: string; readonly value: ManagedNames } | undefined;
  #term: Term | undefined;
  #timer: NodeJS.Timeout | undefined;
  #passes = 0;
  #actions = 0;
  #isOver = false;

  constructor(root: Root, manager: MaintenanceTerm) {
    const records = recordClientOf(root.recordBridge);
    this.#root = root;
    this.#manager = manager;
    this.#control = new LoopControl({ name: manager.peer, records, nowMs: () => performance.now(), wallMs: Date.now });
  }

  start(): void {
    const pauseMs = this.names === undefined && this.#control.isInformed ? idleDnsPassMs : dnsPassMs;
    if (!this.#isOver) this.#timer = setTimeout(() => void this.#pass().finally(() => this.start()), pauseMs).unref();
  }

  stop(): void {
    this.#isOver = true;
    clearTimeout(this.#timer);
  }

  /** Undefined unless the policy names a provider. */
  get names(): ManagedNames | undefined {
    const { dnsProvider, dnsNames, dnsTtlMs } = this.#control.settings;
    if (dnsProvider === undefined) return undefined;

    const settings = JSON.stringify([dnsProvider, dnsNames, dnsTtlMs]);
    if (this.#names?.settings !== settings) this.#names = { settings, value: new ManagedNames(this.#control.settings) };
    return this.#names.value;
  }

  get loops(): readonly LoopReport[] {
    return this.names === undefined ? [] : [this.#control.reportOf('dns', this.#passes, this.#actions)];
  }

  /** A record from an earlier policy does not count. No address leaves DNS while the loop may not act. */
  async read(): Promise<Result<DnsRecord, string>> {
    if (this.names === undefined) return success(noDnsRecord);

    // A drain may follow `resume` at once.
    await this.#isPolicyCurrent();
    const stored = await this.#root.records.get(systemRecords.dns);
    if (!stored.ok) return stored;

    const record = stored.value ?? noDnsRecord;
    return success(this.#control.mayAct('dns') ? record : { ...record, resolved: [] });
  }

  #isPolicyCurrent(): Promise<boolean> {
    return new Promise((done) => this.#control.confirmPolicy(done));
  }

  async #pass(): Promise<void> {
    this.#control.followPolicy();

    // The policy may change during the pass, whose names and addresses must come from the same one.
    const { names } = this;
    const given = entriesOfList(this.#control.settings.dnsAddresses);
    const settings = `${this.#names?.settings} ${this.#control.mayAct('dns')}`;

    const state = names && (await this.#root.state());
    const fenced = state && state.versions.level >= levelFor.resourceLoops ? await this.#manager.acquire() : undefined;
    this.#term = fenced && (await this.#continueTerm(fenced, settings));
    if (names === undefined || state === undefined || fenced === undefined || this.#term === undefined) return;

    const term = this.#term;
    const peers = await this.#peersIn(state);
    const seen = new Set(term.sets.flatMap(({ found }) => found));
    const plan = term.rules.plan({ nowMs: performance.now(), peers, given, owners: term.record.owners, seen });
    // Only the next plan can own the addresses that the comparison below finds.
    const warnings = {
      foreignSets: foreignSetsIn(term.sets, plan),
      untrustedNames: untrustedNamesIn(term.sets, peers, this.#control.settings.proxies),
    };
    this.#passes++;

    const isDue = this.#isDue(term, plan);
    const isOutdated = isDue && !(await this.#isPolicyCurrent());
    if (isOutdated || this.names !== names) return;

    const comparison = isDue ? await this.#compare(names, plan, term, fenced) : undefined;
    const record = { ...this.#recordOf(term, plan, comparison, names.ttlMs), ...warnings };
    const isNews = JSON.stringify(record) !== JSON.stringify(term.record);
    if (isNews && (await fenced.put(systemRecords.dns, record)).ok) term.record = record;
  }

  /** Another policy or a hold begins anew, so a corrected key is tried at once. */
  async #continueTerm(records: RecordStore, settings: string): Promise<Term | undefined> {
    if (this.#term?.settings === settings) return this.#term;

    const stored = await records.get(systemRecords.dns);
    if (!stored.ok) return undefined;

    const record = stored.value ?? noDnsRecord;
    const cached = Object.keys(record.owners).filter((address) => record.resolved.includes(record.owners[address]!));
    const cachedUntilMs = new Map(cached.map((address) => [address, Number.POSITIVE_INFINITY]));
    const rules = this.#term?.rules ?? new AddressRules();
    const schedule = { checkAtMs: 0, retryAtMs: 0, failures: 0 };
    return { settings, rules, record, cachedUntilMs, sets: [], ...schedule, error: record.problem };
  }

  async #peersIn({ view, withoutData, health, versions }: PeerState): Promise<readonly DnsPeer[]> {
    const reports = await this.#root.request(this.#root.apps.hosts, {});
    const hasLevel = versions.level >= levelFor.publicAddresses;
    const hosts = hasLevel ? reports : reports.map((host) => ({ ...host, publicAddresses: undefined }));
    const peers = view === undefined ? [] : withoutData.leaveOut(view).peers.filter(({ status }) => status !== 'left');

    // After the loss of its disk a peer returns under the same name.
    const byName = new Map(
      peers.toSorted((a, b) => Number(isAlive(a)) - Number(isAlive(b))).map((one) => [one.name, one]),
    );
    return [...byName.values()].map((peer) => ({
      name: peer.name,
      address: peer.address,
      isAlive: isAlive(peer),
      host: hosts.find((host) => host.peer === peer.name),
      isHanging: parseMachineReport(health.of(peer.id))?.conditions.some(({ kind }) => kind === 'runner') ?? false,
    }));
  }

  #isDue(term: Term, plan: AddressPlan): boolean {
    const nowMs = performance.now();
    const isWanted = this.#control.mayAct('dns') || this.#control.isAdvising('dns');

    return (
      isWanted &&
      plan.serving.length + plan.unknown.length > 0 &&
      nowMs >= term.retryAtMs &&
      (textOf(plan) !== term.compared || nowMs >= term.checkAtMs)
    );
  }

  async #compare(names: ManagedNames, plan: AddressPlan, term: Term, fenced: RecordStore): Promise<Comparison> {
    const mayAct = this.#control.mayAct('dns');

    // DNS-3: only a manager with a majority can write. The record also keeps the addresses for its successor.
    const mayUpdate = async (): Promise<boolean> => {
      const written = mayAct ? await fenced.put(systemRecords.dns, { ...term.record, owners: plan.owners }) : undefined;
      if (written?.ok === false) throw new Error(`this peer cannot confirm that it is the manager: ${written.error}`);

      return mayAct;
    };
    const comparison = await names.compare(plan, mayUpdate);

    this.#note('add', comparison.added, mayAct);
    this.#note('remove', comparison.removed, mayAct);
    term.sets = comparison.sets;
    scheduleAfter(comparison.error, plan, term);
    return comparison;
  }

  #note(change: 'add' | 'remove', addresses: readonly PeerAddress[], hasActed: boolean): void {
    for (const address of addresses) {
      const action = { loop: 'dns', action: { kind: 'dns', change, ...address }, evidence: {} } as const;
      if (hasActed) this.#control.record(action);
      else this.#control.advise(action);

      this.#actions += Number(hasActed);
    }
  }

  #recordOf(term: Term, plan: AddressPlan, comparison: Comparison | undefined, ttlMs: number): DnsRecord {
    const nowMs = performance.now();
    const { cachedUntilMs } = term;

    for (const address of Object.keys(plan.owners)) {
      const isRemoved = comparison?.removed.some((one) => one.address === address) ?? false;
      const untilMs = isRemoved ? Number.POSITIVE_INFINITY : (cachedUntilMs.get(address) ?? 0);
      if (comparison?.present.has(address)) cachedUntilMs.set(address, Number.POSITIVE_INFINITY);
      else if (comparison !== undefined && comparison.error === undefined)
        cachedUntilMs.set(address, Math.min(untilMs, nowMs + ttlMs));
    }
    for (const [address, untilMs] of cachedUntilMs) if (nowMs >= untilMs) cachedUntilMs.delete(address);

    // An address that no peer has is forgotten when it has left DNS, because another machine may get it.
    const isForgotten = (address: string): boolean =>
      term.compared === textOf(plan) &&
      term.error === undefined &&
      !cachedUntilMs.has(address) &&
      plan.abandoned.includes(address);
    const owners = Object.fromEntries(Object.entries(plan.owners).filter(([address]) => !isForgotten(address)));

    const awaited = [...cachedUntilMs.keys()].filter((one) => canLeave(plan, one));
    const resolved = [...new Set(awaited.flatMap((address) => owners[address] ?? []))].sort();

    return { owners, resolved, problem: term.error, unknownPeers: plan.unknown };
  }
}

function scheduleAfter(error: Error | undefined, plan: AddressPlan, term: Term): void {
  const nowMs = performance.now();
  term.error = error?.message.slice(0, problemLengthMax);
  term.failures = error === undefined ? 0 : term.failures + 1;

  // A new plan does not wait for this pause, so one name that keeps failing delays no other.
  const pauseMs = error === undefined ? dnsCheckMs : Math.min(dnsRetryMsMax, dnsRetryMs * 2 ** (term.failures - 1));
  term.compared = textOf(plan);
  term.checkAtMs = nowMs + pauseMs;

  if (error instanceof RateLimitError) term.retryAtMs = nowMs + Math.min(dnsRetryAfterMsMax, error.retryAfterMs);
}

function textOf({ serving, withdrawn }: AddressPlan): string {
  return JSON.stringify([serving, withdrawn].map((all) => all.map(({ address }) => address).sort()));
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    dns: DnsRecord;
  }
}
