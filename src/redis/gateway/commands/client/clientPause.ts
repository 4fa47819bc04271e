import type { Client } from '../../client.ts';
import type { CommandContext } from '../../commandContext.ts';
import type { CommandEntry } from '../../commandEntry.ts';
import { pauseMsMax } from '../../limits.ts';
import { fail, type Plan, syntaxError } from '../../plan.ts';
import type { Request } from '../../protocol/request.ts';
import { planAnnouncement } from '../../pubsub/announcements.ts';
import { numberAt } from '../numbers.ts';

interface ClientPauseHost {
  nowMs(): number;
  after(delayMs: number, then: () => void): void;
}

/** The state of CLIENT PAUSE at this peer. */
export class ClientPause {
  readonly #host: ClientPauseHost;
  #current: { readonly untilMs: number; readonly isAll: boolean } | undefined;
  #waiting: (() => void)[] = [];

  constructor(host: ClientPauseHost) {
    this.#host = host;
  }

  /** Whether a command must wait. CLIENT never does, so that the pause can be ended. */
  holds({ name, flags, group }: CommandEntry): boolean {
    if (this.#current === undefined || name === 'client' || flags.includes('no_auth')) return false;
    const mayWrite =
      name === 'exec' || name.endsWith('publish') || (group === 'scripting' && !flags.includes('readonly'));
    return this.#current.isAll || mayWrite || flags.includes('write');
  }

  wait(done: () => void): void {
    this.#waiting.push(done);
  }

  /** A second pause never shortens or weakens the first. */
  begin(forMs: number, isAll: boolean): void {
    const nowMs = this.#host.nowMs();
    const untilMs = Math.max(nowMs + forMs, this.#current?.untilMs ?? 0);
    const pause = { untilMs, isAll: isAll || this.#current?.isAll === true };
    this.#current = pause;
    this.#host.after(untilMs - nowMs, () => this.#current === pause && this.end());
  }

  end(): void {
    this.#current = undefined;
    for (const done of this.#waiting.splice(0)) done();
  }
}

/** PAUSE milliseconds [WRITE | ALL], at all peers. */
export function planPause(request: Request, _client: Client, context: CommandContext): Plan {
  const forMs = numberAt(request, 2);
  const mode = request.count === 3 ? 'all' : request.word(3);
  if (request.count > 4) return syntaxError;
  if (mode !== 'all' && mode !== 'write') return fail('ERR CLIENT PAUSE mode must be WRITE or ALL');
  if (forMs === undefined || forMs > pauseMsMax) return fail('ERR timeout is not an integer or out of range');
  if (forMs < 0) return fail('ERR timeout is negative');
  return planAnnouncement({ kind: 'pause', forMs, isAll: mode === 'all' }, context);
}
