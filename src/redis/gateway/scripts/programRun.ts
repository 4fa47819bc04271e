import { type Bytes, fullRange } from '../../../foundation/base/index.ts';
import {
  type Answer,
  type Command,
  commandBytesMax,
  isSimple,
  type SimpleAnswer,
  type SimpleCommand,
  withPrefix,
} from '../../../store/command/index.ts';
import type { ScriptStore } from '../../../store/state/index.ts';
import { runFunction, runScript, type Script, type ScriptHost } from '../../lua/index.ts';
import { refuseCommand, refuseKeys, usableKeys } from '../access/accessCheck.ts';
import { subcommandOf } from '../access/commandCategories.ts';
import { confined, withoutPrefix } from '../access/storeSpace.ts';
import type { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { type CommandEntry, isFitting } from '../commandEntry.ts';
import { codeOf } from '../commands/server/commandStatistics.ts';
import { outOfMemory } from '../commands/server/memoryLimit.ts';
import { renderTime } from '../commands/server/serverCommands.ts';
import { pageByPage } from '../commands/wholeSpace.ts';
import { refuseSize } from '../connection/requestSize.ts';
import { ScriptCalls } from '../inspection/scriptCalls.ts';
import {
  byteSteps,
  commandSteps,
  elementSteps,
  logLineSteps,
  rowSteps,
  scriptChangeBytesMax,
  scriptFailuresMax,
  scriptMemoryBytesMax,
  scriptReplyBytesMax,
  writerBytesMax,
} from '../limits.ts';
import {
  type Ask,
  fail,
  noCommand,
  type Plan,
  type Procedure,
  type ProcedureStore,
  replyWith,
  tooOld,
} from '../plan.ts';
import { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Request } from '../protocol/request.ts';
import { WordRequest } from '../protocol/wordRequest.ts';
import { Abort, type Budget } from './budget.ts';
import type { CalledCommands } from './calledCommands.ts';
import type { CallFailure, Message, Program, ProgramResult, Step, StepResult } from './program.ts';
import { writeResp } from './resp.ts';
import { RespWriter } from './respWriter.ts';

const notAllowed = fail('ERR This Redis command is not allowed from script');
const unknownCommand = 'ERR Unknown Redis command called from script';
const wrongArity = 'ERR Wrong number of args calling Redis command from script';
const readOnly = noCommand('ERR Write commands are not allowed from read-only scripts.');
const logLevels = ['debug', 'debug', 'info', 'warn'] as const;

type LuaStep = Step & { readonly kind: 'lua' | 'function' };

export interface ScriptContext extends CommandContext {
  readonly calledCommands: CalledCommands;
}

/** Runs never overlap, so they share these: for the replies to the client, and for those to a script. */
let writer = new ReplyWriter();
const callWriter = new RespWriter();

/** One run of a program: plans its Redis commands as a connection would, and executes them at once. */
export class ProgramRun {
  readonly #client: Client;
  readonly #context: ScriptContext;
  readonly #store: ScriptStore;
  readonly #budget: Budget;
  readonly #changedBytesMax: number;
  readonly #messages: Message[] = [];
  readonly #failures: CallFailure[] = [];
  /** Set while a client is in MONITOR. */
  readonly #calls: ScriptCalls | undefined;
  #writtenBytes = 0;
  #replyBytes = 0;
  /** The reply of TIME in the current script; undefined before its first call. */
  #micros: number | undefined;

  constructor(client: Client, context: ScriptContext, store: ScriptStore, budget: Budget) {
    this.#client = client;
    this.#context = context;
    this.#store = store;
    this.#budget = budget;
    this.#changedBytesMax = store.changedBytes() + scriptChangeBytesMax;
    this.#calls = context.monitors.isActive ? new ScriptCalls() : undefined;
  }

  run(program: Program, scripts: ReadonlyMap<string, Script>): ProgramResult {
    if (!this.#checksHold(program)) return { kind: 'conflict' };
    try {
      const steps = program.steps.map((step, i) => this.#runStep(step, program, scripts, program.seed + i));
      if (!this.#store.isGuessing?.()) this.#calls?.showTo(this.#context.monitors);
      return { kind: 'done', steps, messages: this.#messages, failures: this.#failures };
    } catch (thrown) {
      if (thrown instanceof Abort) return { kind: 'aborted', error: thrown.error };
      throw thrown;
    } finally {
      if (writer.peakBytes > writerBytesMax) writer = new ReplyWriter();
    }
  }

  #checksHold({ checks }: Program): boolean {
    if (checks.length === 0) return true;
    const answer = this.#store.execute({ kind: 'versions', keys: checks.map(({ key }) => key) });
    return answer.kind === 'versions' && checks.every(({ version }, i) => answer.versions[i] === version);
  }

  #runStep(step: Step, program: Program, scripts: ReadonlyMap<string, Script>, seed: number): StepResult {
    if (step.kind === 'command') return { kind: 'answer', answer: this.#execute(step.command) };

    const protocol = program.protocol === 3 ? 3 : 2;
    this.#client.database = step.database;
    if (step.kind === 'request') {
      this.#client.protocol = protocol;
      const request = new WordRequest(step.words);
      const plan = this.#context.commands.get(request.word(0))?.plan(request, this.#client, this.#context);
      this.#reply(plan ?? fail(unknownCommand), writer);
    } else {
      const { keys, args } = step;
      this.#micros = undefined;

      const script = scripts.get(step.sha)!;
      const input = { keys, args, seed, protocol } as const;
      const host = this.#hostFor(step);
      const outcome =
        step.kind === 'lua' ? runScript(script, input, host) : runFunction(script, step.name, input, host);
      if (outcome.kind === 'aborted') throw new Abort(outcome.error);
      writer.reset(protocol);
      writeResp(writer, outcome.reply);
    }

    this.#replyBytes += writer.length;
    if (this.#replyBytes > scriptReplyBytesMax)
      throw new Abort(`ERR the reply takes more than ${scriptReplyBytesMax} bytes. Nothing was changed`);

    return { kind: 'reply', bytes: writer.take() };
  }

  #hostFor(step: LuaStep): ScriptHost {
    return {
      call: (words, protocol) => {
        this.#client.protocol = protocol;
        const request = new WordRequest(words);
        const plan = this.#plan(request, step);
        this.#reply(plan, callWriter);

        const reply = callWriter.takeReply();
        if (reply.kind === 'error') this.#noteFailure(request.word(0), reply.text, plan);
        return reply;
      },
      mayCall: (words) => {
        const request = new WordRequest(words);
        const entry = this.#entryOf(request);
        if (typeof entry === 'string')
          return entry === wrongArity
            ? 'ERR Wrong number of args for redis.acl_check_cmd()'
            : 'ERR Invalid command passed to redis.acl_check_cmd()';

        const [first, last, stride] = entry.keys;
        const keys = words.filter(
          (_, i) =>
            first > 0 && i >= first && i <= (last < 0 ? words.length + last : last) && (i - first) % stride === 0,
        );
        const mayUse = usableKeys(this.#client, this.#context.users);
        return this.#denial(entry, request) === undefined && keys.every(mayUse) && this.#mayUseOthers(entry, request);
      },
      log: (level, text) => {
        this.#budget.charge(logLineSteps);
        this.#context.world.log.note(logLevels[level] ?? 'debug', 'script', () => JSON.stringify(text.slice(0, 1024)));
      },
      charge: this.#budget.charge,
      memoryBytesMax: scriptMemoryBytesMax,
      heap: this.#budget.heap,
    };
  }

  #noteFailure(name: string, error: string, plan: Plan): void {
    if (this.#failures.length >= scriptFailuresMax || !this.#context.commands.has(name)) return;
    this.#failures.push({
      name,
      code: codeOf(error),
      isRejected: plan.kind === 'fail' && plan.abortsTransaction === true,
    });
  }

  #entryOf(request: Request): CommandEntry | string {
    const entry = this.#context.commands.get(request.word(0));
    if (entry === undefined) return unknownCommand;
    return isFitting(entry.arity, request.count) ? entry : wrongArity;
  }

  get #isChecked(): boolean {
    return this.#client.scriptRights !== undefined || this.#client.space !== '';
  }

  #denial(entry: CommandEntry, request: Request): string | undefined {
    if (!this.#isChecked) return undefined;
    return refuseCommand(entry, subcommandOf(entry, request), this.#client, undefined)?.error;
  }

  /** Channels, and keys without a fixed position. Planning these commands has no effect. */
  #mayUseOthers(entry: CommandEntry, request: Request): boolean {
    const hasOthers = entry.flags.includes('movablekeys') || entry.name.endsWith('publish');
    if (!this.#isChecked || !hasOthers || entry.flags.includes('noscript')) return true;
    return refuseKeys(entry.plan(request, this.#client, this.#context), this.#client, undefined) === undefined;
  }

  /** The plan of a `redis.call`. */
  #plan(request: Request, { isReadOnly, isOutOfMemory }: LuaStep): Plan {
    const called = this.#context.calledCommands.find(request);
    if (called === undefined) return request.word(0) === 'cluster' ? notAllowed : fail(unknownCommand);

    const { entry, isForbidden, isWrite } = called;
    if (!isFitting(entry.arity, request.count)) return fail(wrongArity);
    if (isForbidden) return notAllowed;

    const denial = this.#denial(entry, request);
    if (denial !== undefined) return aclFailure(denial);

    if (isWrite && isReadOnly) return readOnly;

    // As in Redis, a script that has written may go on.
    if (isOutOfMemory && this.#writtenBytes === 0 && entry.flags.includes('denyoom')) return outOfMemory;

    this.#calls?.add(entry, request, this.#client);

    const { size } = request;
    // A deletion is logged without its missing keys, so its size is known only at the end.
    if (isWrite) this.#count(entry.name === 'del' || entry.name === 'unlink' ? 1 : size);
    if (entry.name === 'time') return this.#time();

    const plan = refuseSize(size, request) ?? entry.plan(request, this.#client, this.#context);
    const refused = this.#isChecked ? refuseKeys(plan, this.#client, undefined) : undefined;
    if (refused !== undefined) return aclFailure(refused.error);
    if (entry.group === 'stream' && plan.kind === 'ask' && plan.waitMs !== undefined)
      return fail(`ERR ${request.key(0)} command is not allowed with BLOCK option from scripts`);
    if (plan.kind !== 'say' || plan.prepare === undefined) return plan;
    return entry.name.endsWith('publish') ? this.#publish(plan.topics![0]!, request.copy(2)) : notAllowed;
  }

  #publish(topic: string, payload: Bytes): Plan {
    this.#messages.push({ topic, payload });
    return replyWith((reply) => reply.integer(this.#context.broker.estimate(topic)));
  }

  /** Executes a plan, and writes its reply. */
  #reply(planned: Plan, reply: ReplyWriter): void {
    const plan = confined(planned, this.#client);
    reply.reset(this.#client.protocol);
    if (plan.kind === 'fail') reply.error(plan.error);
    else if (plan.kind === 'say') plan.say(reply);
    else if (plan.kind === 'procedure') this.#runProcedure(plan, reply);
    else if (plan.kind === 'ask' && plan.isRecord !== true) this.#ask(plan, reply);
    else reply.error(plan.kind === 'postponed' && 'level' in plan ? tooOld.error : notAllowed.error);
  }

  #ask({ command, next, renderReply }: Ask, reply: ReplyWriter): void {
    let answer: Answer | undefined;
    for (let one: Command | undefined = command; one !== undefined; one = next?.(answer)) {
      if (isSimple(one)) answer = this.#execute(one);
      else if (one.kind !== 'transaction') return reply.error(notAllowed.error);
      else answer = { kind: 'executed', answers: one.commands.map((part) => this.#execute(part)), version: 0 };
    }
    renderReply(reply, answer!);
  }

  #runProcedure({ run }: Procedure, reply: ReplyWriter): void {
    const client = this.#client;
    const { prefix } = client;
    const store: ProcedureStore = {
      nowMs: this.#store.nowMs,
      execute: (command) =>
        prefix === '' ? this.#execute(command) : withoutPrefix(this.#execute(withPrefix(command, prefix)), prefix),
      executeRaw: (command) => this.#execute(command),
      mayUse: usableKeys(client, this.#context.users),
      charge: (elements) => this.#budget.charge(elements * elementSteps),
      abort: (error) => {
        throw new Abort(error);
      },
    };
    run(store, reply);
  }

  #execute(command: SimpleCommand): SimpleAnswer {
    if (command.kind !== 'count' && command.kind !== 'clear') return this.#executeCharged(command);
    const pages = pageByPage(command.kind, fullRange);
    let page = pages.next();
    while (!page.done) page = pages.next(this.#execute(page.value));
    return page.value;
  }

  #executeCharged(command: SimpleCommand): SimpleAnswer {
    const workBefore = this.#store.work();
    const answer = this.#store.execute(command);
    if (this.#store.changedBytes() > this.#changedBytesMax)
      throw new Abort(`ERR the changed data takes more than ${scriptChangeBytesMax} bytes. Nothing was changed`);

    const rows = this.#store.work() - workBefore;
    const bytes = answer.kind === 'value' ? answer.value.length : 0;
    this.#budget.charge(commandSteps + rows * rowSteps + bytes * byteSteps);
    return answer;
  }

  /** The time stands still during a script. */
  #time(): Plan {
    this.#micros ??= this.#store.takeMicros();
    const micros = this.#micros;
    return replyWith((reply) => renderTime(reply, micros));
  }

  /** Ends the run early if its writes cannot fit an entry of the log. */
  #count(bytes: number): void {
    this.#writtenBytes += bytes;
    if (this.#writtenBytes > commandBytesMax)
      throw new Abort(`ERR the writes take more than ${commandBytesMax} bytes. Nothing was changed`);
  }
}

function aclFailure(error: string): Plan {
  return fail(`ERR ACL failure in script: ${error.replace('NOPERM ', '')}`);
}
