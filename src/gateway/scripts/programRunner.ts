import { encode, parse, Random } from '../../base/index.ts';
import { levelWithScripts } from '../../command/index.ts';
import type { Script } from '../../lua/index.ts';
import type { ScriptRequest, ScriptResult, ScriptRunner, ScriptStore } from '../../state/index.ts';
import { Rights } from '../access/rights.ts';
import { newUser } from '../access/user.ts';
import { Client } from '../client.ts';
import type { CommandContext } from '../commandContext.ts';
import { scriptPauseAtMs, scriptRecovery, scriptYieldAtMs, usersMax } from '../limits.ts';
import { type Program, type ProgramResult, programResult, program as programSchema } from './program.ts';
import { ProgramRun } from './programRun.ts';
import { ScriptCache } from './scriptCache.ts';

/**
 * Runs scripts for the cells and the router of a peer, with the commands of its gateway. Scripts run in the peer's
 * only thread, so it pauses after long ones: heartbeats must get through (SCRIPT-4).
 */
export class ProgramRunner implements ScriptRunner {
  readonly cache = new ScriptCache();
  readonly #rights = new Map<string, Rights>();
  #context: CommandContext | undefined;
  /** The time that scripts have taken and that is not made up for by other time, as of the end of the last run. */
  #debtMs = 0;
  #endedMs = 0;

  /** Called by the gateway when it starts. */
  serve(context: CommandContext): void {
    // A peer that has just started may not know the level yet, but a cell runs scripts only from that level on.
    this.#context = { ...context, level: () => Math.max(context.level(), levelWithScripts) };
  }

  get shouldYield(): boolean {
    return this.#debtMs > scriptYieldAtMs;
  }

  run(request: ScriptRequest, store: ScriptStore): ScriptResult | undefined {
    if (this.#context === undefined) return undefined;

    const { clock } = this.#context.world;
    const beganMs = clock.monotonicMs();
    const debtMs = Math.max(0, this.#debtMs - (beganMs - this.#endedMs) * scriptRecovery);
    if (debtMs > scriptPauseAtMs) return undefined;

    try {
      const result = this.#run(request, store, this.#context);
      return result && { result: encode(programResult, result), isAborted: result.kind === 'aborted' };
    } finally {
      this.#endedMs = clock.monotonicMs();
      this.#debtMs = debtMs + this.#endedMs - beganMs;
    }
  }

  #run(request: ScriptRequest, store: ScriptStore, context: CommandContext): ProgramResult | undefined {
    const parsed = parse(programSchema, request.program);
    if (!parsed.ok) return { kind: 'aborted', error: `ERR the script cannot be read: ${parsed.error}` };

    const program = parsed.value;
    const scripts = new Map<string, Script>();
    const untilMs = context.world.clock.monotonicMs() + scriptPauseAtMs;
    for (const step of program.steps) {
      if (step.kind !== 'lua' || scripts.has(step.sha)) continue;

      // The sources are in the order of their first use. Those that there is no time for wait for the next attempt.
      const source = request.sources[scripts.size];
      if (source !== undefined && this.cache.get(program.space, step.sha) === undefined) {
        if (scripts.size > 0 && context.world.clock.monotonicMs() > untilMs) return undefined;
        this.cache.add(program.space, source);
      }

      const cached = this.cache.get(program.space, step.sha);
      if (cached === undefined) return undefined;
      scripts.set(step.sha, cached.script);
    }

    return new ProgramRun(this.#clientOf(program), context, store).run(program, scripts);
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
