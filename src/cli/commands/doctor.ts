import { fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { nameOfPeer } from '../../foundation/membership/index.ts';
import { seatFolder, seatsIn } from '../../peer/folder/index.ts';
import type { examineFolder, FolderReport } from '../../peer/process/index.ts';
import { Exit } from '../core/exit.ts';
import { counted, keyRange, size, table } from '../core/format.ts';

interface DoctorFlags {
  readonly json?: boolean;
}

type Examined = Awaited<ReturnType<typeof examineFolder>>;

/**
 * Checks the folder of a stopped peer, and the folders of the other peers of its process. Exits with code 1 if one is
 * damaged.
 */
export async function doctor(path: string, { json }: DoctorFlags): Promise<void> {
  const all: FolderReport[] = [];
  for (const folder of [path, ...seatsIn(path).map((seat) => seatFolder(path, seat))]) {
    const report = await examined(folder);
    // Printed at once, because checking the next folder may fail.
    if (!json) console.log(`${all.length === 0 ? '' : '\n'}${describe(report)}`);
    all.push(report);
  }

  const [report, ...seats] = all;
  if (json) console.log(JSON.stringify({ ...report, seats }, undefined, 2));
  if (all.some(({ symptoms }) => symptoms.some(({ kind }) => kind === 'damage'))) process.exitCode = 1;
}

async function examined(path: string): Promise<FolderReport> {
  const outcome = await examineApart(path);
  if (!outcome.ok) throw new Exit(2, `${outcome.error.charAt(0).toUpperCase()}${outcome.error.slice(1)}.`);
  return outcome.value;
}

/**
 * Checks a folder in a separate process: the engine maps its file into memory, and a truncated file kills the process
 * that reads it.
 */
function examineApart(path: string): Promise<Examined> {
  return new Promise((resolve, reject) => {
    const child = fork(fileURLToPath(new URL('./doctorProcess.js', import.meta.url)), [path]);
    child.once('message', (examined: Examined) => resolve(examined));
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      if (signal === null)
        return reject(new Exit(1, `${path} was not checked: the process for that ended with code ${code}. Try again.`));
      const advice = 'Replace the peer by a new one with an empty folder, or restore a backup';
      const ended = `cannot be read (the reader was killed by ${signal})`;
      reject(new Exit(1, `The engine in ${path}/state is truncated or damaged and ${ended}. ${advice}.`));
    });
  });
}

function describe(report: FolderReport): string {
  const { path, name, incarnation, format, systemId, journal, symptoms } = report;
  const system = systemId === '' ? 'no system' : `system ${systemId}`;
  const { segments, end, records } = journal;
  const bytes = segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const parts = [
    `${path}: peer ${name} (disk ${incarnation}) of ${system}, in format ${format}`,
    `journal: ${records} valid records in ${counted(segments.length, 'file')} of ${size(bytes)}, up to byte ${end}`,
    '',
    cellsTable(report),
    '',
  ];
  parts.push(...symptoms.map(({ kind, text }) => `${kind}: ${text}`));
  if (symptoms.every(({ kind }) => kind === 'note')) parts.push('No damage found.');
  return parts.join('\n');
}

function cellsTable({ cells }: FolderReport): string {
  if (cells.length === 0) return 'The peer has no cell.';
  const rows = cells.map(({ checkpoint, from, to, isReserved, epoch, end, members, keys, bytes, damagedRows }) => [
    checkpoint.config.cell,
    isReserved ? 'records of the system' : keyRange(from, to),
    String(epoch),
    damagedRows > 0 ? 'damaged' : checkpoint.status,
    String(checkpoint.index),
    String(end),
    `${keys}, ${size(bytes)}`,
    members.map(({ id }) => nameOfPeer(id)).join(' '),
  ]);
  return table(['CELL', 'RANGE', 'EPOCH', 'STATE', 'CHECKPOINT AT', 'LOG UP TO', 'KEYS, SIZE', 'MEMBERS'], rows);
}
