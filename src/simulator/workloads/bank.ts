import { prefixRange, type Random, textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command } from '../../store/command/index.ts';
import type { TransferStep } from '../step.ts';
import { Actor } from './actor.ts';
import type { Home } from './workload.ts';
import { increment, put } from './workloadCommands.ts';

export const accountPrefix = 'bank/';

export interface BankOptions {
  readonly accounts: number;
  readonly balance: number;
  /** Number of transfers that start at the same moment and may conflict. */
  readonly tellers: number;
  readonly pauseMs: number;
  readonly timeoutMs: number;
  /**
   * Whether accounts may be in several cells. Then they are read in one transaction, and some transfers do not check
   * balances.
   */
  readonly isDivided: boolean;
}

interface Account {
  readonly key: string;
  readonly balance: number;
  readonly version: number;
}

/**
 * Clients transfer money between accounts in transactions, while audits add up all accounts with one range read.
 * Whatever fails, the sum must stay the same. This is the cheapest second check of transactions.
 */
export class Bank extends Actor {
  readonly #options: BankOptions;
  readonly #record: (step: TransferStep) => void;
  #isOpen = false;
  transfers = 0;
  audits = 0;
  readonly violations: string[] = [];

  constructor(home: Pick<Home, 'subject' | 'record'>, random: Random, options: BankOptions) {
    super(home.subject, random);
    this.#record = home.record;
    this.#options = options;
  }

  /** Creates the accounts, and then transfers money until it is stopped. */
  start(): void {
    this.isRunning = true;
    this.#found(() => this.#move());
  }

  /** Creates the accounts. Transfers happen only through `perform`. */
  follow(): void {
    this.isRunning = true;
    this.#found(() => undefined);
  }

  /** Transfers money now as the step says, if all accounts can be read. */
  perform({ from, to, amount }: TransferStep): void {
    this.#readAccounts((accounts) => {
      const payer = accounts?.[from];
      const payee = accounts?.[to];
      if (payer !== undefined && payee !== undefined) this.#transfer(payer, payee, amount, () => undefined);
    });
  }

  /** Adds up all accounts once more. `then` is told whether they could be read. */
  readAll(then: (isDone: boolean) => void): void {
    this.#readAccounts((accounts) => then(accounts !== undefined));
  }

  /** Creates the accounts in one transaction that succeeds only if there are none yet, so that it can be retried. */
  #found(then: () => void): void {
    if (!this.isRunning) return;
    const range = { ...prefixRange(accountPrefix), count: 0, newestVersion: 0 };
    const commands = Array.from({ length: this.#options.accounts }, (_, i) =>
      put(`${accountPrefix}${i}`, this.#options.balance),
    );
    this.#ask({ kind: 'transaction', checks: [], ranges: [range], commands }, (answer) => {
      if (answer?.kind === 'executed' || answer?.kind === 'conflict') {
        this.#isOpen = true;
        then();
      } else {
        this.subject.after(this.#options.pauseMs, () => this.#found(then));
      }
    });
  }

  /** One round: each teller makes one transfer. A pause follows when all are done. */
  #move(): void {
    if (!this.isRunning) return;
    let open = this.#options.tellers;
    const done = (): void => {
      open--;
      if (open === 0) this.#later();
    };
    for (let i = 0; i < this.#options.tellers; i++) this.#moveOnce(done);
  }

  #moveOnce(then: () => void): void {
    const atMs = this.subject.nowMs;
    this.#readAccounts((accounts) => {
      if (accounts === undefined) return then();
      const [from, to] = this.random.shuffle(accounts);
      const amount = this.random.between(1, 10);
      this.#record({ kind: 'transfer', atMs, from: accounts.indexOf(from!), to: accounts.indexOf(to!), amount });
      this.#transfer(from!, to!, amount, then);
    });
  }

  #transfer(from: Account, to: Account, amount: number, then: () => void): void {
    if (this.#options.isDivided && this.random.chance(0.4)) return this.#push(from, to, amount, then);
    const command: Command = {
      kind: 'transaction',
      checks: [
        { key: from.key, version: from.version },
        { key: to.key, version: to.version },
      ],
      ranges: [],
      commands: [put(from.key, from.balance - amount), put(to.key, to.balance + amount)],
    };
    this.#ask(command, (answer) => {
      if (answer?.kind === 'executed') this.transfers++;
      then();
    });
  }

  /** Transfers money without checking the current balances. */
  #push(from: Account, to: Account, amount: number, then: () => void): void {
    const commands = [increment(from.key, -amount), increment(to.key, amount)];
    this.#ask({ kind: 'transaction', checks: [], ranges: [], commands }, (answer) => {
      if (answer?.kind === 'executed') this.transfers++;
      then();
    });
  }

  #later(): void {
    this.subject.after(this.random.fraction() * this.#options.pauseMs * 2, () => this.#move());
  }

  #readAccounts(then: (accounts: Account[] | undefined) => void): void {
    const { from, to } = prefixRange(accountPrefix);
    const limits = { rowsMax: 1000, bytesMax: 1_000_000, isDown: false, withValues: true };
    const range = { kind: 'range', from, to, ...limits } as const;
    const asOne = { kind: 'transaction', checks: [], ranges: [], commands: [range] } as const;

    this.#ask(this.#options.isDivided ? asOne : range, (told) => {
      const answer = told?.kind === 'executed' ? told.answers[0] : told;
      if (answer?.kind !== 'rows') {
        then(undefined);
        return;
      }

      const accounts = answer.rows.map(({ key, value, version }) => ({
        key,
        balance: Number(textOfBytes(value)),
        version,
      }));
      this.#judge(accounts);
      then(accounts.length < 2 ? undefined : accounts);
    });
  }

  #judge(accounts: readonly Account[]): void {
    if (!this.#isOpen) return;

    this.audits++;
    const sum = accounts.reduce((total, { balance }) => total + balance, 0);
    const expected = this.#options.accounts * this.#options.balance;
    if (accounts.length === this.#options.accounts && sum === expected) return;

    const held = accounts.map(({ key, balance }) => `${key}=${balance}`).join(' ');
    this.violations.push(`at ${this.subject.nowMs.toFixed(1)} the bank holds ${sum}, not ${expected}: ${held}`);
  }

  #ask(command: Command, then: (answer: Answer | undefined) => void): void {
    this.request(command, this.#options.timeoutMs, this.#options.pauseMs, then);
  }
}
