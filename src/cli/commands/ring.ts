import type { CellReport, PeerReport, StatusReport } from '../../management/httpApi/index.ts';
import { fetchJson, type PeerFlags } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';
import { table } from '../core/format.ts';
import { ringEveryMs } from '../core/limits.ts';

interface RingFlags extends PeerFlags {
  readonly watch?: boolean;
  readonly json?: boolean;
}

/** Number of digits of a position that are shown. Neighbours differ in the first ones. */
const placeDigits = 8;
const barLength = 24;
const clearScreen = '\x1b[2J\x1b[H';

/** Prints the ring as one peer sees it: once, or repeatedly with `--watch`. */
export async function ring(flags: RingFlags): Promise<void> {
  for (;;) {
    const text = await fetchJson<StatusReport>('/status', flags).then(
      flags.json ? jsonOf : describe,
      (error: unknown) => {
        // Code 2 is an invalid address: trying again does not help.
        if (flags.watch && error instanceof Exit && error.code !== 2) return error.message;
        throw error;
      },
    );
    console.log(flags.watch && process.stdout.isTTY ? `${clearScreen}${text}` : text);
    if (!flags.watch) return;
    await new Promise((resolve) => setTimeout(resolve, ringEveryMs));
  }
}

function jsonOf({ peers, cells }: StatusReport): string {
  const seats = seatsOf(peers);
  const present = seats.filter(({ status }) => status !== 'dead');
  const rows = seats.map((peer) => {
    const { name, status, seat } = peer;
    const own = cells.filter(({ members }) => members.includes(name));
    const [memberOf, leads] = [own, own.filter(({ leader }) => leader === name)].map((some) =>
      some.map(({ cell }) => cell),
    );
    return { name, status, seat, share: shareOf(peer, present), memberOf, leads };
  });
  return JSON.stringify(rows);
}

function seatsOf(peers: readonly PeerReport[]): readonly PeerReport[] {
  return peers.filter(({ status }) => status !== 'left').sort((a, b) => (a.seat < b.seat ? -1 : 1));
}

function describe(report: StatusReport): string {
  const { peers, cells, self } = report;
  if (report.systemId === '') return `Peer ${self.name} has not joined a system yet.`;

  const seats = seatsOf(peers);
  const present = seats.filter(({ status }) => status !== 'dead');
  const rows = seats.map((peer) => {
    const share = shareOf(peer, present);
    const roles = cells.flatMap((cell) => roleOf(peer, cell));
    return [peer.seat.slice(0, placeDigits), peer.name, peer.status, bar(share), percent(share), roles.join(', ')];
  });

  const head = `system ${report.systemId}, as peer ${self.name} sees it: ${present.length} peers, in the order of the ring`;
  return `${head}\n\n${table(['PLACE', 'PEER', 'STATE', 'SHARE OF THE RING', '', 'CELLS'], rows)}`;
}

/** The peer's share of the key space: from the position of its predecessor to its own. 0 if it is dead. */
function shareOf(peer: PeerReport, present: readonly PeerReport[]): number {
  const at = present.indexOf(peer);
  if (at < 0) return 0;
  if (present.length === 1) return 1;
  const gap = fractionOf(peer.seat) - fractionOf(present.at(at - 1)!.seat);
  return gap > 0 ? gap : gap + 1;
}

/** A position, which is written as hexadecimal digits, as a fraction of the key space. */
function fractionOf(seat: string): number {
  const digits = seat.slice(0, 12);
  return Number.parseInt(digits, 16) / 16 ** digits.length;
}

function roleOf({ name }: PeerReport, { cell, leader, members }: CellReport): string[] {
  if (leader === name) return [`leads ${cell}`];
  return members.includes(name) ? [`member of ${cell}`] : [];
}

function bar(share: number): string {
  return '#'.repeat(Math.round(share * barLength)).padEnd(barLength, '.');
}

function percent(share: number): string {
  return `${(share * 100).toFixed(1)}%`;
}
