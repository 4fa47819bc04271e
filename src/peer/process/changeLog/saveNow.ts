import { setTimeout as pause } from 'node:timers/promises';
import type { Root } from '../core/root.ts';
import type { RepositoryRecord } from '../repository/index.ts';
import { closedVersionOf, hasBase, noRepository, type SystemRepository } from '../repository/index.ts';
import { baseWaitMsMax, collectPauseMs, saveNowMsMax } from './limits.ts';
import { markStore } from './storeMark.ts';

/** Lets the manager upload all changes up to now, and waits for that. Returns their last version, or throws. */
export async function saveChangesNow(root: Root, repository: SystemRepository, signal: AbortSignal): Promise<number> {
  async function until(
    msMax: number,
    isDone: (record: RepositoryRecord) => boolean,
    problemIn: (record: RepositoryRecord) => string | undefined,
  ) {
    for (const endMs = performance.now() + msMax; ; await pause(collectPauseMs, undefined, { signal })) {
      await repository.read();
      const { record } = repository;
      if (record?.dueMs === undefined) throw new Error(record?.problem ?? noRepository);
      if (isDone(record)) return;

      const problem =
        problemIn(record) ?? (performance.now() > endMs ? `that takes more than ${msMax / 60_000} minutes` : undefined);
      if (problem !== undefined) throw new Error(`the present state cannot be saved first: ${problem}`);
    }
  }

  // After a gap the changes count only with the next backup of the store, so it all begins again.
  for (;;) {
    await until(baseWaitMsMax, hasBase, ({ parts }) => parts?.['store']?.problem);

    const mark = await requestUpload(root, repository);
    await until(
      saveNowMsMax,
      (record) => !hasBase(record) || closedVersionOf(record.changes) >= mark,
      ({ changes }) => changes?.problem,
    );
    if (hasBase(repository.record)) return mark;
  }
}

async function requestUpload(root: Root, repository: SystemRepository): Promise<number> {
  const mark = await markStore(root);
  const stored = await repository.update(({ changes }) => ({
    changes: changes && { ...changes, wantedVersion: Math.max(mark, changes.wantedVersion ?? 0), problem: undefined },
  }));
  if (!stored.ok) throw new Error(stored.error);

  return mark;
}
