import { Duplex } from 'node:stream';
import { errorMessage } from './wireMessages.ts';

/** Returns a connection that refuses its login, as PostgreSQL does when all its connections are in use. */
export function crowdedServer(): Duplex {
  const link = new Duplex({ allowHalfOpen: false, read() {}, write: (_login, _encoding, done) => done() });

  link.push(errorMessage('FATAL', '53300', 'sorry, too many clients already'));
  link.push(null);
  return link.on('error', () => link.destroy());
}
