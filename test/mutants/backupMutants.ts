import type { StoryMutant } from './storyMutants.ts';

const story = '../test/years/backups.test.ts';

/** Defects that show only after weeks, or with a wrong clock. */
export const backupMutants: readonly StoryMutant[] = [
  {
    name: 'a backup is accepted without its verification',
    about: 'A damaged backup replaces a sound one (BACKUP-11).',
    file: 'management/backup/cycle/backupCycle.ts',
    find: 'await steps.verify(backup);',
    replace: 'await steps.verify(backup).catch(() => undefined);',
    story: 'management/backup/cycle/backupCycle.test.ts',
  },
  {
    name: 'the pause after a failed backup keeps doubling',
    about: 'After an outage of the bucket, no backup begins for hours (BACKUP-12).',
    file: 'management/backup/cycle/backoff.ts',
    find: 'Math.min(this.#longestMs, ',
    replace: 'Math.min(Infinity, ',
    story: 'management/backup/cycle/backupCycle.test.ts',
  },
  {
    name: 'a pruning stops after one command line',
    about: 'Busy databases add more snapshots than a pruning removes (BACKUP-9).',
    file: 'management/backup/retention.ts',
    find: 'Math.ceil(ids.length / forgottenMax)',
    replace: 'Math.min(1, ids.length)',
    story,
  },
  {
    name: 'all unverified backups stay',
    about: 'Snapshots pile up while a test restore fails (BACKUP-9).',
    file: 'management/backup/retention.ts',
    find: '...unverified.slice(-retention.keep),',
    replace: '...unverified,',
    story,
  },
  {
    name: 'a later date satisfies a round',
    about: 'A backup from a clock that was ahead stops all others until its date (BACKUP-7).',
    file: 'management/backup/newSeries.ts',
    find: 'backup?.round === dueMs',
    replace: '(backup?.round ?? 0) >= dueMs',
    story,
  },
  {
    name: 'the latest date is the newest backup',
    about: 'A restore takes the backup from a clock that was ahead (BACKUP-6).',
    file: 'management/backup/sequence.ts',
    find: 'Math.max(next, sequenceOf(one) + 1), nowMs)',
    replace: 'next, nowMs)',
    story,
  },
  {
    name: 'backups expire by their dates',
    about: 'A clock that is ahead removes the backups of the last week (BACKUP-8).',
    file: 'management/backup/retention.ts',
    find: 'Math.max(0, newer.runMs - older.runMs)',
    replace: 'Math.max(0, newer.fromMs - older.fromMs)',
    story,
  },
];
