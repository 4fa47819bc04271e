import { encode, levelFor, parse, Random } from '../../../foundation/base/index.ts';
import { defaultSettings } from '../../../management/autopilot/index.ts';
import type { ScriptRequest, ScriptResult, ScriptRunner, ScriptStore } from '../../../store/state/index.ts';
import { compileLibrary, type Heap, type Script } from '../../lua/index.ts';
import { Rights } from '../access/rights.ts';
import { newUser } from '../access/user.ts';
import { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { longScriptSteps, scriptPauseMs, usersMax } from '../limits.ts';
import { Budget } from './budget.ts';
import { CalledCommands } from './calledCommands.ts';
import { type Program, type ProgramResult, programResult, program as programSchema } from './program.ts';
import { ProgramRun, type ScriptContext } from './programRun.ts';
import { ScriptCache } from './scriptCache.ts';

/**
 * Runs scripts for the cells and the router of a peer, with the commands of its gateway. Scripts run in the peer's
 * only thread, so it pauses after long ones: its other work must get through.
 */
export class ProgramRunner implements ScriptRunner {
  readonly cache = new ScriptCache();
  readonly #libraries = new ScriptCache(compileLibrary);
  readonly #rights = new Map<string, Rights>();
  #context: ScriptContext | undefined;
  readonly #heap: Heap | undefined;
  #storeLevel: number = levelFor.scripts;
  #pauseUntilMs = Number.NEGATIVE_INFINITY;
  /** The setting `guardrails.script-budget`. */
  budgetMs: number = defaultSettings.scriptBudgetMs;

  constructor(heap?: Heap) {
    this.#heap = heap;
  }

  /** Called by the gateway when it starts. */
  serve(context: CommandContext): void {
    // A peer that has just started may not know the level of the system yet.
    const level = (): number => Math.max(context.level(), this.#storeLevel);
    this.#context = { ...context, level, calledCommands: new CalledCommands(context.commands) };
  }

  get isPausing(): boolean {
    return this.#context !== undefined && this.#context.world.clock.monotonicMs() < this.#pauseUntilMs;
  }

  run(request: ScriptRequest, store: ScriptStore): ScriptResult | undefined {
    if (this.#context === undefined || this.isPausing) return undefined;

    this.#storeLevel = Math.max(this.#storeLevel, store.level);
    const budget = new Budget(this.budgetMs, this.#heap);
    try {
      const result = this.#run(request, store, this.#context, budget);
      return (
        result && { result: encode(programResult, result), isAborted: result.kind === 'aborted', steps: budget.steps }
      );
    } finally {
      if (budget.steps > longScriptSteps) this.#pauseUntilMs = this.#context.world.clock.monotonicMs() + scriptPauseMs;
    }
  }

  #run(request: ScriptRequest, store: ScriptStore, context: ScriptContext, budget: Budget): ProgramResult | undefined {
    const parsed = parse(programSchema, request.program);
    if (!parsed.ok) return { kind: 'aborted', error: `ERR the script cannot be read: ${parsed.error}` };

    const program = parsed.value;
    const scripts = new Map<string, Script>();
    for (const step of program.steps) {
      if (!('sha' in step) || scripts.has(step.sha)) continue;

      // The sources are in the order of their first use.
      const cache = step.kind === 'lua' ? this.cache : this.#libraries;
      const source = request.sources[scripts.size];
      if (source !== undefined && cache.get(program.space, step.sha) === undefined) cache.add(program.space, source);

      const cached = cache.get(program.space, step.sha);
      if (cached === undefined) return undefined;
      scripts.set(step.sha, cached.script);
    }

    return new ProgramRun(this.#clientOf(program), context, store, budget).run(program, scripts);
  }

  #clientOf({ user, rules, space, protocol, seed }: Program): Client {
    const client = new Client(0, '', 0);
    client.logIn(user, space);
    client.protocol = protocol === 3 ? 3 : 2;
    client.isScript = true;
    client.random = new Random(seed);
    if (rules === undefined) return client;

    if (this.#rights.size > usersMax) this.#rights.clear();
    client.scriptRights = this.#rights.get(rules) ?? new Rights({ ...newUser(user), ...JSON.parse(rules) });
    this.#rights.set(rules, client.scriptRights);
    return client;
  }
}
