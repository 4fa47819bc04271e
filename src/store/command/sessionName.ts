const firstCell = '1';

/**
 * A session always belongs to the same cell. Its name contains the cell, so that any peer can query the outcome of an
 * operation. For the first cell the name is just the random digits.
 */
export function sessionNameOf(cell: string, digits: string): string {
  return cell === firstCell ? digits : `${digits}.${cell}`;
}

export function cellOfSession(session: string): string {
  const dot = session.indexOf('.');
  return dot < 0 ? firstCell : session.slice(dot + 1);
}
