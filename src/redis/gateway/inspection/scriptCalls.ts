import type { Client } from '../client.ts';
import type { CommandEntry } from '../commandEntry.ts';
import { monitorBacklogBytesMax, monitorExcerpt, monitorLineBytesMin } from '../limits.ts';
import type { Request } from '../protocol/request.ts';
import { type CommandExcerpt, excerptOf } from './commandExcerpt.ts';
import type { Monitors } from './monitors.ts';

/** The commands of one run of a script. Monitors see them only if it ends, because many runs stop and begin again. */
export class ScriptCalls {
  readonly #excerpts: CommandExcerpt[] = [];
  #bytes = 0;
  #skipped = 0;

  add(entry: CommandEntry, request: Request, client: Client): void {
    this.#bytes += monitorLineBytesMin + request.size;
    if (this.#bytes > monitorBacklogBytesMax && this.#excerpts.length > 0) this.#skipped++;
    else this.#excerpts.push(excerptOf(entry, request, client, monitorExcerpt));
  }

  showTo(monitors: Monitors): void {
    for (const excerpt of this.#excerpts) monitors.show(excerpt, 'lua');
    if (this.#skipped > 0) monitors.show({ ...this.#excerpts[0]!, words: ['skipped', String(this.#skipped)] }, 'lua');
  }
}
