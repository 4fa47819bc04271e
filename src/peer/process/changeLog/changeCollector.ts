import { setTimeout as pause } from 'node:timers/promises';
import { encode } from '../../../foundation/base/index.ts';
import type { SystemEntry } from '../../../management/backup/writer/index.ts';
import { refusalIn } from '../../../management/httpApi/client/index.ts';
import { type PeerReport, systemHeader } from '../../../management/httpApi/index.ts';
import { type ChangeChunk, LogProgress, logProgress } from '../../../store/state/index.ts';
import { chunksIn } from '../../backupFiles/index.ts';
import type { Root } from '../core/root.ts';
import type { ChangeSpool } from './changeSpool.ts';
import { collectPauseMs, collectSilentMsMax, collectTries, firstCollectPauseMs, marksBeforeGap } from './limits.ts';
import { markStore } from './storeMark.ts';

export interface CollectorInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly root: Root;
  readonly entry: SystemEntry;
  readonly spool: ChangeSpool;
  readonly signal: AbortSignal;
}

/** Gathers the changes of all cells from the spools of the peers. This peer often has them all. */
export class ChangeCollector {
  readonly #init: CollectorInit;
  readonly #progress: LogProgress;
  /** Why a peer that runs has not answered the last time. */
  #silence: string | undefined;

  constructor(init: CollectorInit, progress: LogProgress) {
    this.#init = init;
    this.#progress = progress;
  }

  /** Passes on all changes up to now. Returns false if no peer has some of them. */
  async collect(save: (chunk: ChangeChunk) => Promise<void>): Promise<boolean> {
    const { entry, root, signal } = this.#init;

    for (let marks = 0; marks < marksBeforeGap; marks++) {
      // A mark that a cell cannot vote on would stay undecided in the others.
      const { cells, peers, systemId } = await entry.status();
      const lost = cells.find(({ survivesFailuresNow }) => survivesFailuresNow < 0);
      if (lost !== undefined) throw new Error(`cell ${lost.cell} has no majority of its members`);

      const mark = await markStore(root);
      for (let tries = 0; tries < collectTries; tries++) {
        await pause(tries === 0 ? firstCollectPauseMs : collectPauseMs, undefined, { signal });
        await this.#askAll(peers, systemId, mark, save);
        if (this.#progress.closedVersion >= mark) return true;
      }

      if (this.#progress.reachedVersion >= mark) throw new Error('a transaction over several cells is not decided yet');
    }

    if (this.#silence !== undefined) throw new Error(this.#silence);
    return false;
  }

  async #askAll(
    peers: readonly PeerReport[],
    systemId: string,
    mark: number,
    save: (chunk: ChangeChunk) => Promise<void>,
  ) {
    const { peer: self, spool } = this.#init;
    const take = async (chunks: AsyncIterable<ChangeChunk>): Promise<void> => {
      for await (const chunk of chunks) for (const part of this.#progress.take(chunk)) await save(part);
    };

    this.#silence = undefined;
    await take(spool.chunksAfter(new LogProgress(this.#progress.ranges)));

    for (const peer of peers.filter(({ name, status, http }) => name !== self && status === 'alive' && http !== ''))
      if (this.#progress.closedVersion < mark) await take(this.#chunksOf(peer, systemId));
  }

  async *#chunksOf(peer: PeerReport, systemId: string): AsyncGenerator<ChangeChunk> {
    const ending = new AbortController();
    const late = setTimeout(() => ending.abort(), collectSilentMsMax);
    const body = new Uint8Array(encode(logProgress, this.#progress.ranges));

    try {
      const request = { method: 'POST', body, headers: { [systemHeader]: systemId }, signal: ending.signal } as const;
      const response = await this.#init.entry.fetch(peer, '/backup-changes', request);
      if (!response.ok || response.body === null) throw new Error(await refusalIn(response));

      for await (const chunk of chunksIn(response.body)) {
        late.refresh();
        yield chunk;
      }
    } catch (error) {
      this.#silence = `peer ${peer.name} does not send its changes: ${(error as Error).message}`;
    } finally {
      clearTimeout(late);
      ending.abort();
    }
  }
}
