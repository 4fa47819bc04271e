import * as fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { FileTree, hashOf } from '../../src/apps/runner/copier/fileTree.ts';
import { OwnerAccess } from '../../src/apps/runner/copier/receiving/ownerAccess.ts';
import type { PreservedFiles } from '../../src/apps/runner/copier/receiving/preservedFiles.ts';
import { Receiver } from '../../src/apps/runner/copier/receiving/receiver.ts';
import { Sender } from '../../src/apps/runner/copier/sending/sender.ts';
import { sqlitePackage } from '../../src/apps/runner/copier/sqlite/driver.ts';

export const { DatabaseSync } = createRequire(import.meta.url)(
  'sqlite' in process.versions ? 'node:sqlite' : sqlitePackage,
);

/** A folder and its copy, joined without a network. */
export class CopiedFolder {
  readonly folder = fs.mkdtempSync(join(tmpdir(), 'selfman-copier-'));
  readonly source = join(this.folder, 'source');
  readonly own = join(this.folder, 'own');
  readonly copy = join(this.own, 'files');
  sentBytes = 0;
  suspensions = 0;
  isSuspended = false;
  sender: Sender;
  /** These run in the middle of a round: before a request, and before the sender looks up a path. */
  onSend = (_request) => {};
  onAccess = (_path: string) => {};

  constructor() {
    for (const path of [this.source, this.own]) fs.mkdirSync(path);
    onTestFinished(() => new OwnerAccess(new FileTree(this.folder)).remove(''));
    this.connect();
  }

  connect(preserved?: PreservedFiles): void {
    const receiver = new Receiver(this.own, preserved);
    const send = (request, bytes = Buffer.alloc(0)) => {
      this.onSend(request);
      this.sentBytes += bytes.length;
      return receiver.handle(request, bytes);
    };
    const link = { send, ask: (requests) => requests.map((request) => send(request)) };

    const tree = new FileTree(this.source);
    tree.pathOf = (path) => {
      if (!this.isSuspended) this.onAccess(path);
      return FileTree.prototype.pathOf.call(tree, path);
    };

    const onSuspend = (mustSuspend: boolean) => {
      this.isSuspended = mustSuspend;
      this.suspensions += Number(mustSuspend);
    };
    this.sender = new Sender({ tree, link, scratch: this.folder, onSuspend });
  }

  /** Opens `a.db` in the folder. */
  open(statements: string) {
    const database = new DatabaseSync(join(this.source, 'a.db'));
    onTestFinished(() => database.close());
    database.exec(`pragma synchronous = off; ${statements}`);
    return database;
  }

  /** Opens a duplicate of the copied `a.db`, as an instance would after a failover. */
  query(text: string, files = this.copy) {
    const opened = join(this.folder, 'opened');
    fs.rmSync(opened, { recursive: true, force: true });
    fs.cpSync(files, opened, { recursive: true });

    const database = new DatabaseSync(join(opened, 'a.db'));
    expect(rowOf(database, 'pragma integrity_check').integrity_check).toBe('ok');
    const row = rowOf(database, text);
    database.close();

    return row;
  }
}

/** Returns the entries below a folder, without their times. */
export function contentsOf(root: string) {
  const tree = new FileTree(root);
  return Array.from(tree.walk(), ([path, entry]) => [
    path,
    entry.type === 'file' ? `${entry.mode} ${hashOf(fs.readFileSync(tree.pathOf(path)))}` : entry,
  ]);
}

export function rowOf(database, text: string) {
  return { ...database.prepare(text).get() };
}
