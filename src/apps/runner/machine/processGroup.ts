import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { closeSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { Socket } from 'node:net';
import type { Duplex, Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { Guard } from './guard.ts';
import type { Launch } from './isolation/launcher.ts';
import {
  buildNiceness,
  exitPollMs,
  killRoundsMax,
  outputMsMax,
  outputPollMs,
  resumeMsMax,
  resumePollMs,
} from './limits.ts';
import { openOutputPipes } from './outputPipes.ts';
import {
  hasMark,
  isStopped,
  type Mark,
  type Process,
  parentsFirst,
  processes,
  processWith,
  readProcFile,
  signal,
  withDescendants,
} from './processTable.ts';
import type { Terminal } from './terminal.ts';

/** Receives the output of a command. The next chunk follows when the result resolves. */
export type Print = (chunk: Buffer, isError: boolean) => void | Promise<void>;

/** The end of a process. `text` names its code or its signal. */
export interface Exit {
  readonly code: number;
  readonly text: string;
}

export interface StartOptions {
  readonly cwd: string;
  readonly env: Record<string, string>;
  /** Standard input; missing: it is empty. */
  readonly input?: Readable | undefined;
  /** The words of the launch must have those of `Terminal.around`. */
  readonly terminal?: Terminal | undefined;
  /** Whether it can open `/dev/stdout` and `/dev/stderr`. */
  readonly canReopenOutput?: boolean;
}

/** A package manager forwards SIGTERM to its script. A second signal would make many programs exit immediately. */
const packageManagerPattern = /^(?:[^\0]*node\0)?(?:[^\0]*\/)?(?:npm|npx|pnpm|yarn)(?:-[\w.]+)?(?:\.[cm]?js)?[ \0]/;

/** A command and all processes that it starts. It has ended when none of them is left. */
export class ProcessGroup {
  readonly #guard: Guard;
  readonly #child: ChildProcess;
  readonly #mark: Mark | undefined;
  readonly #isJailed: boolean;
  readonly #stopSignal: number | undefined;
  readonly #startTicks: number;
  #isTerminating = false;
  #isOver = false;
  #resumePoll: NodeJS.Timeout | undefined;
  #onGone = (): void => undefined;
  /** Resolves when `end` has stopped all processes. */
  readonly isGone = new Promise<void>((resolve) => {
    this.#onGone = resolve;
  });
  /** Chunks of output that the client has not received yet. */
  #untaken = 0;
  /** The exit status of the first process. Resolves after all its output. */
  readonly ended: Promise<Exit>;
  /** Resolves when the output of all processes has been read. That may be long after the first one has ended. */
  readonly outputEnded: Promise<void>;

  constructor(launch: Launch, options: StartOptions, guard: Guard, print: Print) {
    const { mark, isJailed = false, stopSignal } = launch;
    const { input, terminal } = options;
    const { child, outputs } = startChild(launch, options);
    this.#guard = guard;
    this.#child = child;
    this.#isJailed = isJailed;
    this.#stopSignal = stopSignal;

    const first = processWith(this.id);
    this.#startTicks = first?.startTicks ?? 0;

    // Marks are read from the process table.
    this.#mark = first && mark;
    if (child.pid !== undefined) guard.add(child.pid, this.#mark);

    for (const stream of outputs)
      stream.on('data', (chunk: Buffer) => {
        const taken = print(chunk, stream === outputs[1]);
        if (taken === undefined) return;

        stream.pause();
        this.#untaken++;
        void taken.then(() => {
          this.#untaken--;
          stream.resume();
        });
      });

    // If the program closes its input, the rest is dropped.
    if (child.stdin !== null) input?.pipe(child.stdin).once('error', () => input.resume());
    passSizes(terminal, child);

    const closings = [child, ...outputs].map(
      (one: EventEmitter) => new Promise((resolve) => one.once('close', resolve)),
    );
    this.outputEnded = Promise.all(closings).then(() => undefined);
    this.ended = new Promise((resolve) => {
      child.once('error', (error) => resolve({ code: 1, text: error.message }));
      child.once('exit', (code, signal) => {
        const end = (): void => {
          clearInterval(poll);
          resolve({ code: code ?? 1, text: signal === null ? `exit code ${code}` : `signal ${signal}` });
        };
        void this.outputEnded.then(end);
        let polls = outputMsMax / outputPollMs;
        const poll = setInterval(() => {
          if (this.#untaken === 0 && --polls <= 0) end();
        }, outputPollMs).unref();
      });
    });
  }

  /** The process group ID; 0 if the command did not start. */
  get id(): number {
    return this.#child.pid ?? 0;
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Whether `end` or `kill` has been called. */
  get isTerminating(): boolean {
    return this.#isTerminating;
  }

  /** Whether the first process got a SIGKILL that `end` did not send. */
  get wasKilledUnasked(): boolean {
    return this.#child.signalCode === 'SIGKILL' && !this.#isTerminating;
  }

  /** Returns its processes in a process table, including those that have started their own group or session. */
  membersIn(all: readonly Process[]): readonly Process[] {
    const mark = this.#mark;
    const isMember = (one: Process): boolean =>
      one.group === this.id || (mark !== undefined && one.startTicks >= this.#startTicks && hasMark(one, mark));
    return this.id === 0 || this.#isOver ? [] : withDescendants(all, isMember);
  }

  /** Linux may schedule each session as one unit, and then `nice` counts only within it. */
  lowerPriority(): void {
    // Kernels without that feature have no such file.
    writeFile(`/proc/${this.id}/autogroup`, String(buildNiceness)).catch(() => undefined);
  }

  /** Suspends its processes, and returns the function that resumes them. */
  suspend(): () => void {
    clearInterval(this.#resumePoll);

    const all = processes();
    const programs = parentsFirst(this.#programs(all), all);
    for (const pid of programs) signal(pid, 'SIGSTOP');

    // A parent such as `su` stops itself when it finds its child stopped, and nothing would resume it.
    return () => {
      for (const pid of programs.toReversed()) signal(pid, 'SIGCONT');
      this.#keepResuming(programs.filter((pid) => all.some(({ parent }) => parent === pid)));
    };
  }

  /** Signals take effect with a delay, so a parent may have seen the stop of its child all the same. */
  #keepResuming(parents: readonly number[]): void {
    let polls = resumeMsMax / resumePollMs;

    clearInterval(this.#resumePoll);
    this.#resumePoll = setInterval(() => {
      if (this.#isOver || --polls <= 0) return clearInterval(this.#resumePoll);
      for (const pid of parents.filter(isStopped)) signal(pid, 'SIGCONT');
    }, resumePollMs).unref();
  }

  /** Stops all processes with SIGKILL alone. */
  kill(): Promise<void> {
    this.#isTerminating = true;
    return this.end(0);
  }

  /** Stops all processes with SIGTERM, and after `graceMs` with SIGKILL. */
  async end(graceMs: number): Promise<void> {
    const endMs = performance.now() + graceMs;
    if (!this.#isTerminating) this.#terminate();
    while (this.#programs().length > 0 && performance.now() < endMs) await pause(exitPollMs);

    // A process may fork between the reading of the table and the signal.
    for (let round = 0; round < killRoundsMax && this.#kill(); round++) await pause(exitPollMs);
    this.#isOver = true;
    this.#guard.remove(this.id, this.#mark);
    this.#onGone();
  }

  /** Returns the IDs of its live processes, except the jail's own. Without a process table it returns the group ID. */
  #programs(all = processes()): readonly number[] {
    if (this.id === 0 || this.#isOver) return [];
    if (all.length === 0) return signal(-this.id, 0) ? [-this.id] : [];
    const isJail = ({ pid, parent }: Process): boolean => this.#isJailed && (pid === this.id || parent === this.id);
    return this.membersIn(all).flatMap((one) => (one.isDead || isJail(one) ? [] : [one.pid]));
  }

  #terminate(): void {
    this.#isTerminating = true;
    const all = processes();
    const programs = this.#programs(all);

    if (this.#stopSignal !== undefined) {
      const first = all.filter(({ pid, parent }) => programs.includes(pid) && !programs.includes(parent));
      for (const { pid } of first) signal(pid, this.#stopSignal);
      return;
    }

    // The jail would exit with its first program, such as a shell, and kill the others.
    if (this.#isJailed && programs.length > 0 && !this.hasEnded) signal(this.id, 'SIGSTOP');
    const isPassingOn = (pid: number): boolean =>
      all.some(({ parent }) => parent === pid) && packageManagerPattern.test(readProcFile(pid, 'cmdline'));
    for (const pid of programs.filter((one) => !isPassingOn(one))) signal(pid, 'SIGTERM');
  }

  /** Returns whether a process was left. */
  #kill(): boolean {
    if (this.id === 0 || this.#isOver) return false;
    const left = this.membersIn(processes()).filter(({ isDead }) => !isDead);
    signal(-this.id, 'SIGKILL');
    for (const { pid } of left) signal(pid, 'SIGKILL');
    return left.length > 0;
  }
}

/** `outputs`: standard output and standard error. Both are missing if this process cannot open more files. */
function startChild(
  { words: [program, ...words], uid }: Launch,
  { cwd, env, input, terminal, canReopenOutput }: StartOptions,
): { readonly child: ChildProcess; readonly outputs: readonly Readable[] } {
  const pipes = canReopenOutput ? openOutputPipes() : undefined;
  const readers = pipes?.readers.map((fd) => new Socket({ fd, readable: true, writable: false }));

  const user = uid === undefined ? {} : { uid, gid: uid };
  const [output = 'pipe', errors = 'pipe'] = pipes?.writers ?? [];
  const stdio: StdioOptions = [input === undefined ? 'ignore' : 'pipe', output, errors];
  if (terminal !== undefined) stdio.push('pipe');

  try {
    const child = spawn(program!, words, { cwd, env, ...user, detached: true, stdio });
    return { child, outputs: readers ?? [child.stdout, child.stderr].flatMap((stream) => stream ?? []) };
  } finally {
    for (const writer of pipes?.writers ?? []) closeSync(writer);
  }
}

function passSizes(terminal: Terminal | undefined, child: ChildProcess): void {
  const pipe = child.stdio?.[3] as Duplex | undefined;
  if (terminal === undefined || !pipe) return;

  terminal.sizes.pipe(pipe).on('error', () => pipe.destroy());
  child.once('exit', () => pipe.destroy());
}
