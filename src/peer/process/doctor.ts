import { compareKeys, failure, type Result, success, userEnd } from '../../foundation/base/index.ts';
import { belongingIn } from '../../foundation/membership/index.ts';
import { OfflineFolder, type OfflineJournal } from '../../foundation/world/real/index.ts';
import { type CellRemains, type Examination, inspectCells, isReservedCell } from '../../store/cell/index.ts';
import { textOfKey } from './core/keyText.ts';

/** A finding in a folder, and what to do about it. */
export interface Symptom {
  /** 'note': nothing to do. 'damage': synced data is lost. */
  readonly kind: 'note' | 'damage';
  readonly text: string;
}

/** The files of a journal, each with its first byte, and their records. */
export interface JournalReport {
  readonly segments: readonly { readonly start: number; readonly sizeBytes: number }[];
  readonly records: number;
  readonly end: number;
  readonly isTorn: boolean;
  /** The byte at which the last damage ends; 0 if there is none. */
  readonly damagedUpTo: number;
}

/** The range of a cell as users see it. */
interface ShownRange {
  readonly from: string;
  /** Undefined at the end of the key space. */
  readonly to: string | undefined;
  /** Whether this is the cell of the system's own records, which holds no key of a user. */
  readonly isReserved: boolean;
}

/** The contents of the folder of a stopped peer. */
export interface FolderReport {
  readonly path: string;
  readonly name: string;
  readonly incarnation: string;
  readonly format: number;
  /** Empty if the peer has not joined a system yet. */
  readonly systemId: string;
  readonly journal: JournalReport;
  /** Each with `from` and `to`, its range of keys as text, and `isReserved` for the system's own records. */
  /** In the order of their keys. */
  readonly cells: readonly (CellRemains & ShownRange)[];
  readonly symptoms: readonly Symptom[];
}

/** Checks the folder of a stopped peer without changing it. The failure says what to do. */
export async function examineFolder(path: string): Promise<Result<FolderReport, string>> {
  const opened = await OfflineFolder.open(path);
  if (!opened.ok) return opened;
  const folder = opened.value;
  try {
    const { identity, journal } = folder;
    const belonging = belongingIn(folder);
    const found = inspectCells({
      get: (key) => folder.get(key),
      rows: (range) => folder.rows(range),
      records: journal.recovery.records,
    });
    const holder = OfflineFolder.holder(folder.path);
    if (holder !== undefined) return failure(`process ${holder} has started to use ${folder.path}: stop it first`);

    const { name, incarnation, format } = identity;
    const systemId = belonging === undefined || belonging === 'damaged' ? '' : belonging.systemId;
    const copied = folder.isCopy
      ? [note(`This is a copy of a peer's folder, and peers do not start from copies. ${copyAdvice}.`)]
      : [];
    const symptoms = [...copied, ...ofBelonging(belonging), ...ofJournal(journal, found), ...ofCells(found)];
    const { segments, end, isTorn, recovery } = journal;
    const { records, damagedUpTo } = recovery;
    const read = { segments, records: records.length, end, isTorn, damagedUpTo };
    return success({
      path: folder.path,
      name,
      incarnation,
      format,
      systemId,
      journal: read,
      cells: found.cells.toSorted(byFirstKey).map((remains) => ({ ...remains, ...rangeOf(remains) })),
      symptoms,
    });
  } catch (error) {
    return failure(`the engine in ${folder.path}/state cannot be read: ${(error as Error).message}. ${anew}`);
  } finally {
    await folder.close();
  }
}

function byFirstKey(a: CellRemains, b: CellRemains): number {
  return compareKeys(a.checkpoint.config.from, b.checkpoint.config.from);
}

function rangeOf({ checkpoint }: CellRemains): ShownRange {
  const { from } = checkpoint.config;
  const to = userEnd(checkpoint.config.to);
  const isReserved = isReservedCell({ from });
  return { from: isReserved ? '' : textOfKey(from), to: to === undefined ? undefined : textOfKey(to), isReserved };
}

const copyAdvice =
  'Use the original folder, or an empty one for a new peer. If the folder was moved or remounted, see selfman adopt';
const refetch =
  'Start the peer. It does not vote until it has fetched everything from the other members of its cells. If all of them have lost records, or there are none, restore a backup';
const anew =
  'Replace it by a new peer with an empty folder, which gets a copy from the others. If there are no others, restore a backup';

function ofBelonging(belonging: ReturnType<typeof belongingIn>): Symptom[] {
  if (belonging === undefined) return [note('The peer has not joined a system yet.')];
  if (belonging !== 'damaged') return [];
  return [damage(`The row with the id of the system is damaged, so the peer cannot start. ${anew}.`)];
}

function ofJournal({ recovery, isTorn, end }: OfflineJournal, found: Examination): Symptom[] {
  const { trimmedTo, syncedTo, unknownRecords } = found;
  const symptoms: Symptom[] = [];
  if (syncedTo > end) {
    symptoms.push(
      damage(
        `The journal ends at byte ${end} and was synced up to byte ${syncedTo} or further, so synced records are missing. ${refetch}.`,
      ),
    );
  }

  if (isTorn) {
    symptoms.push(
      note(
        `The journal has a torn end after byte ${end}: a write that was interrupted when the peer ended. It was never acknowledged. The next start removes it.`,
      ),
    );
  }

  if (recovery.damagedUpTo > trimmedTo) {
    symptoms.push(
      damage(`The journal is damaged before byte ${recovery.damagedUpTo}: synced records are missing. ${refetch}.`),
    );
  } else if (recovery.damagedUpTo > 0) {
    symptoms.push(
      note(
        `The journal is damaged before byte ${recovery.damagedUpTo}, but only in records that are no longer needed.`,
      ),
    );
  }

  if (unknownRecords > 0) {
    symptoms.push(
      damage(
        `${unknownRecords} records of the journal are valid, but this version cannot read them. Use the version that wrote them.`,
      ),
    );
  }

  return symptoms;
}

function ofCells({ cells, damagedCheckpoints }: Examination): Symptom[] {
  const symptoms: Symptom[] = [];
  if (damagedCheckpoints > 0) {
    symptoms.push(
      damage(`The list of cells has ${damagedCheckpoints} damaged rows, so the peer cannot start. ${anew}.`),
    );
  }
  for (const { checkpoint, damagedRows, missingKeys, isBroken, end } of cells) {
    const { status, config } = checkpoint;
    const { cell } = config;
    if (damagedRows > 0) symptoms.push(damage(`Cell ${cell} has ${damagedRows} damaged rows. ${refetch}.`));
    if (missingKeys !== 0 && status === 'whole') {
      symptoms.push(
        damage(
          `Cell ${cell} has lost rows: their number differs by ${Math.abs(missingKeys)} from the checkpoint, although no checksum failed. ${anew}.`,
        ),
      );
    }

    if (isBroken) {
      symptoms.push(damage(`The journal lacks records of cell ${cell} after index ${end}. ${refetch}.`));
    }

    if (status === 'damaged') {
      symptoms.push(damage(`The peer has already found cell ${cell} damaged and was fetching it again. ${refetch}.`));
    }

    if (status === 'installing') {
      symptoms.push(note(`Cell ${cell} was still being copied to this peer. The next start continues.`));
    }
  }
  return symptoms;
}

function note(text: string): Symptom {
  return { kind: 'note', text };
}

function damage(text: string): Symptom {
  return { kind: 'damage', text };
}
