import { readFileSync, rmSync } from 'node:fs';
import { attempt } from '../../../foundation/base/index.ts';
import { publishFileSync } from '../../../foundation/disk/index.ts';
import {
  problemsIn,
  type SelfTestKind,
  type SelfTestProblem,
  type SelfTestResult,
} from '../../../management/httpApi/index.ts';
import type { ContainerSupport } from '../../hosting/index.ts';
import { containerSupport } from '../drivers/index.ts';
import { privateFileMode } from '../machine/index.ts';
import { retestMs } from './limits.ts';
import { type ProbeHost, runProbes } from './probes.ts';

export interface SelfTestJob {
  readonly kind: 'selfTest';
  readonly id: string;
}

export interface SelfTestHost extends ProbeHost {
  /** The file that keeps the failures over a restart. */
  readonly path: string;
  onChange(): void;
}

/** CHECK-1: a kind of work that has failed here is reported as such until a later test passes. */
export class SelfTest {
  failures: readonly SelfTestProblem[];
  readonly #host: SelfTestHost;
  /** The test that runs or waits last. A request never shares one that has begun, because a repair may lie between. */
  #last: Promise<unknown> = Promise.resolve();
  #waiting: Promise<readonly SelfTestResult[]> | undefined;

  constructor(host: SelfTestHost) {
    this.#host = host;
    this.failures = attempt(() => problemsIn(JSON.parse(readFileSync(host.path, 'utf8')))) ?? [];

    const retest = (): void => void (this.failures.length > 0 && this.run());
    setImmediate(retest);
    setInterval(retest, retestMs).unref();
  }

  get containers(): ContainerSupport {
    return {
      ...containerSupport(),
      ...((this.hasFailed('image') || this.hasFailed('container')) && { hasFailed: true }),
    };
  }

  hasFailed(kind: SelfTestKind): boolean {
    return this.failures.some((failure) => failure.kind === kind);
  }

  run(): Promise<readonly SelfTestResult[]> {
    this.#waiting ??= this.#last.then(() => this.#runNow());
    this.#last = this.#waiting;

    return this.#waiting;
  }

  async #runNow(): Promise<readonly SelfTestResult[]> {
    const { path, onChange } = this.#host;
    this.#waiting = undefined;

    const results = await runProbes(this.#host);
    this.failures = problemsIn(results).filter(({ outcome }) => outcome === 'failed');
    onChange();

    // A full disk may be the very cause.
    attempt(() =>
      this.failures.length === 0
        ? rmSync(path, { force: true })
        : publishFileSync(path, JSON.stringify(this.failures), privateFileMode),
    );
    return results;
  }
}
