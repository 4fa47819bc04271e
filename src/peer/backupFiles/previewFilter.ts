import { attempt } from '../../foundation/base/index.ts';
import type { SystemRecord } from '../../management/backup/index.ts';
import type { Row } from '../../management/backup/lines/index.ts';
import { appStoresPrefixOf, systemRecords } from '../../store/records/index.ts';

const { apps, functions } = systemRecords;

/**
 * Leaves the previews of a backup out of its restore. The backup has neither their databases and folders nor the
 * permission to delete them (PREVIEW-1), and any remains would keep the next deployment from creating them again.
 */
export class PreviewFilter {
  /** The key prefixes of the previews in the records so far, by their names. */
  readonly #prefixes = new Map<string, string>();

  /** Returns the records that belong to no preview. A backup has the applications before their functions and keys. */
  records(records: readonly SystemRecord[]): readonly SystemRecord[] {
    return records.filter(({ name, value }) => {
      if (functions.matches(name)) return !this.#isOfPreview(name.slice(functions.prefix.length));
      if (!apps.matches(name)) return true;

      // The peer reports an invalid record.
      const app = attempt(() => apps.codec.decode(value));
      if (app?.expiresMs === undefined) return true;

      this.#prefixes.set(app.name, appStoresPrefixOf(app.name));
      return false;
    });
  }

  /** Yields the keys that are in no store of a preview. */
  async *rows(rows: AsyncIterable<Row> | Iterable<Row>): AsyncGenerator<Row> {
    for await (const row of rows)
      if (this.#prefixes.size === 0 || !this.#isOfPreview(row.key.toString('latin1'))) yield row;
  }

  /** The sentence for the operator; none without previews. */
  get lines(): readonly string[] {
    const names = [...this.#prefixes.keys()];
    const advice = 'A deployment with --expires creates a preview again.';

    return names.length === 0
      ? []
      : [`Previews are not restored, because backups lack their data: ${names.join(', ')}. ${advice}`];
  }

  #isOfPreview(key: string): boolean {
    for (const prefix of this.#prefixes.values()) if (key.startsWith(prefix)) return true;
    return false;
  }
}
