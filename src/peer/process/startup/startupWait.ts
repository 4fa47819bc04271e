import { type StatusReport, takeoverAdvice, unavailableCells } from '../../../management/httpApi/index.ts';

/** Which members a starting peer waits for, as text; undefined if no cell lacks a majority. */
export function missingPeers({
  self,
  ...report
}: Pick<StatusReport, 'self' | 'cells' | 'reservedCell'>): string | undefined {
  const [stuck] = unavailableCells(report);
  if (stuck === undefined) return undefined;
  if (stuck.members.length === 1 && stuck.members[0] === self.name) {
    return (
      `Waiting for cell ${stuck.cell}, whose only member is this peer. ` +
      `If this lasts, its data may be damaged: stop the peer and run selfman doctor ${self.data}.`
    );
  }

  const missing = stuck.repairs.length === 0 ? '' : ` (${stuck.repairs.join(', ')})`;
  const recovery =
    takeoverAdvice({ self, ...report }) ??
    `If they are lost for good, run selfman cells recover ${stuck.cell} --unsafe --http ${self.http || 'ADDRESS'} to see what a recovery would lose.`;

  return (
    `Waiting for a majority of the members of cell ${stuck.cell}${missing}. Start them. ` +
    'If their addresses have changed, start this peer with --join and the --listen address of one of them. ' +
    recovery
  );
}

/** A warning if `--join` has no effect, because the folder belongs to another system; else undefined. */
export function joinWarning(
  { self, peers }: Pick<StatusReport, 'self' | 'peers'>,
  contacts: readonly string[],
): string | undefined {
  if (contacts.length === 0 || peers.length > 1) return undefined;
  return (
    `Peer ${self.name} is the only peer of the system in its folder, so --join ${contacts.join(',')} has no effect. ` +
    'To join another system, start it with an empty folder.'
  );
}
