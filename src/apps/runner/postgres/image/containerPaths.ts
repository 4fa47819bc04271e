/** The places that Selfman adds to the containers of a database. */
import type { Gate } from '../gate/gate.ts';
import { port, socketName } from '../settings.ts';
import type { ImageRun } from './serverImage.ts';

export const shownSettingsFolder = '/selfman/settings';
export const shownSocketFolder = '/selfman/sockets';
export const shownBackupFolder = '/selfman/backup';

export const gateAddress = { PGHOST: '/selfman/gate', PGPORT: String(port) } as const;

export function socketOf(gate: Gate): ImageRun['socket'] {
  return { target: `${gateAddress.PGHOST}/${socketName}`, accept: (client) => void gate.accept(client, 'gate') };
}
