import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../foundation/base/index.ts';
import { publishFileSync } from '../../foundation/disk/index.ts';
import type { Log } from '../../foundation/world/index.ts';

const noteName = 'addresses.json';
const seatsName = 'seats';

/** The addresses of a peer, written to its folder for commands on the same machine. */
export interface FolderNote {
  readonly name: string;
  readonly processId: number;
  readonly address: string;
  readonly redis: string;
  readonly http: string;
  /** Where it serves applications, as `--ingress` has it; missing if it runs none, or was last started by an older version. */
  readonly ingress?: string;
  /** Whether its system has TLS. This and the next two fields are missing if an older version wrote the note. */
  readonly isSecured?: boolean;
  /** Empty until the peer has joined a system. */
  readonly systemId?: string | undefined;
  /** Options of the last start that a start by the folder alone repeats. */
  readonly options?: RememberedOptions;
  /** Its system has other peers. Its cells do not show that if it has no copies, or no recent checkpoint. */
  readonly hasOtherPeers?: boolean;
  /** The peer has left its system for good, and its folder can be deleted. */
  readonly hasLeft: boolean;
}

/** Options of `selfman start`, with the values that the command line has. */
export interface RememberedOptions {
  readonly listen: string;
  readonly advertise?: string;
  readonly redis?: string;
  readonly http?: string;
  readonly zone?: string;
  readonly host?: string;
  readonly seats?: number;
  readonly trustedProxies?: readonly string[];
  readonly publicAddress?: readonly string[];
  readonly publicUrl?: string;
  readonly videoMbps?: number;
}

/**
 * Writes the note. A failure, for example on a full disk, is only logged: the peer does not need the note, and commands
 * use the previous one.
 */
export function writeNote(folder: string, note: FolderNote, log: Log): void {
  try {
    publishFileSync(join(folder, noteName), `${JSON.stringify(note, undefined, 2)}\n`, 0o600);
  } catch (error) {
    log.note(
      'warn',
      'folder',
      () =>
        `other commands do not find this peer, because its addresses could not be written: ${(error as Error).message}`,
    );
  }
}

export function removeNote(folder: string): void {
  rmSync(join(folder, noteName), { force: true });
}

/** Undefined if there is no complete note, because the peer has never listened. */
export function readNote(folder: string): FolderNote | undefined {
  return attempt(() => JSON.parse(readFileSync(join(folder, noteName), 'utf8')) as FolderNote);
}

/** The folder of an additional peer thread, inside the folder of the first peer. */
export function seatFolder(data: string, seat: number): string {
  return join(data, seatsName, String(seat));
}

/** The numbers of the additional peer threads with a folder in `data`, sorted. */
export function seatsIn(data: string): number[] {
  const folder = join(data, seatsName);
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => /^[1-9]\d{0,3}$/.test(name));
  return names.map(Number).sort((a, b) => a - b);
}

export function notePathIn(folder: string): string {
  return join(folder, noteName);
}
