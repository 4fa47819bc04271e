import { type App, keptReleasesOf } from '../../../apps/hosting/index.ts';
import { keyAfter } from '../../../foundation/base/index.ts';
import { nameOfRecord, type RecordClient, systemRecords } from '../../../store/records/index.ts';
import { namePageBytesMax, orphanPageRows } from '../core/limits.ts';

const { files } = systemRecords;

/** A part of the archive of a release. */
interface Part {
  readonly id: string;
  readonly version: number;
}

/** Removes the archives in the store that no release names. A peer leaves them if it ends during a deployment or a removal. */
export class OrphanedFiles {
  readonly #records: RecordClient;
  /** The versions of the parts that had no release at the last sweep, by their ids. */
  #suspects = new Map<string, number>();

  constructor(records: RecordClient) {
    this.#records = records;
  }

  /** A deployment stores its archive before its release. So a part goes only if two sweeps find it unused and unchanged. */
  async sweep(readApps: () => Promise<readonly App[] | undefined>): Promise<void> {
    const parts = await this.#parts();
    const apps = await readApps();
    if (parts === undefined || apps === undefined) return;

    const used = new Set(apps.flatMap(keptReleasesOf).map((release) => release.files));
    const unused = parts.filter(({ id }) => !used.has(id.split('/')[0]!));
    const orphans = unused.filter(({ id, version }) => this.#suspects.get(id) === version);
    this.#suspects = new Map(unused.map(({ id, version }) => [id, version]));

    for (const { id, version } of orphans) {
      const record = files.at(id);
      await new Promise((done) =>
        this.#records.commit([{ record, version }], [{ kind: 'delete', keys: [record.key] }], done),
      );
    }
  }

  /** Returns undefined while the store is unreachable. */
  async #parts(): Promise<readonly Part[] | undefined> {
    const parts: Part[] = [];
    const limits = { rowsMax: orphanPageRows, bytesMax: namePageBytesMax, isDown: false, withValues: false };
    const { to } = files.range;

    for (let { from } = files.range; ;) {
      const rows = await new Promise<readonly { key: string; version: number }[] | undefined>((done) =>
        this.#records.call({ kind: 'range', from, to, ...limits }, (answer) =>
          done(answer?.kind === 'rows' ? answer.rows : undefined),
        ),
      );
      if (rows === undefined) return undefined;
      if (rows.length === 0) return parts;

      parts.push(...rows.map(({ key, version }) => ({ id: files.idOf(nameOfRecord(key)), version })));
      from = keyAfter(rows.at(-1)!.key);
    }
  }
}
