import { existsSync, lchownSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../../foundation/base/index.ts';
import type { DataSet, Folder } from '../../hosting/index.ts';
import { filesName } from '../copier/index.ts';
import { replacedName, replaceFile, StoreFolder } from '../data/index.ts';
import { makePassage, privateDirectoryMode } from '../machine/index.ts';

/** The last term that a copy has followed, and the entry that gets its files until it has caught up. */
interface History {
  readonly term: number;
  readonly preserving?: string | undefined;
}

/** The files of one copy that a failover or a restore replaces. They stay for a day (KEEP-8). */
export class ReplacedFiles {
  readonly #parent: string;
  readonly #suffix: string;
  readonly #files: string;
  readonly #historyFile: string;
  #history: History;

  constructor(stores: string, record: DataSet) {
    const { base, own } = new StoreFolder(stores, record);
    this.#parent = join(stores, replacedName);
    this.#suffix = `${record.name}.${record.id}`;
    this.#files = join(own, filesName);
    this.#historyFile = join(base, 'history');
    this.#history = attempt(() => JSON.parse(readFileSync(this.#historyFile, 'utf8'))) ?? { term: 0 };
  }

  /** Whether this copy may have writes that the present primary never got. */
  mayBeAhead({ failoverTerm = 0, primary, current }: Folder, self: string): boolean {
    const hasMissedFailover = failoverTerm > this.#history.term || this.#history.preserving !== undefined;
    return hasMissedFailover && ![primary, ...current].includes(self) && existsSync(this.#files);
  }

  /** Called before the copy takes part in a term. */
  async enter(record: Folder, self: string): Promise<void> {
    const preserving = this.mayBeAhead(record, self) ? (this.#history.preserving ?? this.#newName()) : undefined;
    await this.#store({ term: record.term, preserving });
  }

  /** Returns the folder in which a receiver with this user must preserve files; undefined if it need not. */
  openFor(uid: number | undefined): string | undefined {
    if (this.#history.preserving === undefined) return undefined;

    const folder = this.#create(this.#history.preserving);
    if (uid !== undefined) lchownSync(folder, uid, uid);
    return folder;
  }

  /** Called when the copy has caught up. Returns the folder with the preserved files, if there are any. */
  async finish(): Promise<string | undefined> {
    const { term, preserving } = this.#history;
    if (preserving === undefined) return undefined;

    await this.#store({ term });
    const files = join(this.#parent, preserving, filesName);
    return existsSync(files) ? files : undefined;
  }

  /** Moves all files of the copy aside, and returns their new place. */
  moveAll(): string {
    const target = join(this.#create(this.#newName()), filesName);
    renameSync(this.#files, target);
    return target;
  }

  #newName(): string {
    return `${Date.now()}.${this.#suffix}`;
  }

  #create(name: string): string {
    makePassage(this.#parent);
    mkdirSync(join(this.#parent, name), { recursive: true, mode: privateDirectoryMode });
    return join(this.#parent, name);
  }

  async #store(history: History): Promise<void> {
    this.#history = history;

    // A full disk must not keep the folder from opening. After a restart the copy then preserves once more.
    await replaceFile(this.#historyFile, JSON.stringify(history), undefined).catch(() => undefined);
  }
}

/** Called before this peer removes copies that others have replaced. */
export function preserveSurplus(stores: string, records: readonly Folder[], self: string): void {
  for (const record of records) {
    const replaced = new ReplacedFiles(stores, record);
    if (replaced.mayBeAhead(record, self)) replaced.moveAll();
  }
}
