import { once } from 'node:events';
import { createServer } from 'node:net';
import { connect } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { newAuthority, newKey, PeerCredential } from '../security/index.ts';
import { authenticator } from './authentication.ts';
import { ignoreErrors } from './connection.ts';

function credentialOf(authority) {
  const credential = new PeerCredential({ authority, key: newKey() }, []);
  onTestFinished(() => credential.close());
  return credential;
}

test('only a certificate of the own system is served (NET-1)', async () => {
  const authority = newAuthority(Date.now());
  const server = createServer(authenticator(credentialOf(authority), (socket) => socket.end('served')));
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const replyTo = (certificate) =>
    new Promise((resolve) => {
      let reply = '';
      const socket = connect({
        ...certificate,
        host: '127.0.0.1',
        port: server.address().port,
        rejectUnauthorized: false,
      });
      ignoreErrors(socket).on('data', (chunk) => (reply += chunk));
      socket.once('close', () => resolve(reply));
    });

  expect(await replyTo(credentialOf(authority).options)).toContain('served');
  expect(await replyTo(credentialOf(newAuthority(Date.now())).options)).toBe('');
  expect(await replyTo({})).toBe('');
});
