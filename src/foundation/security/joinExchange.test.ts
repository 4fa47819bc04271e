import { sign } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { connect } from 'node:tls';
import { afterEach, expect, test } from 'vitest';
import { failure, success } from '../base/index.ts';
import { type Credential, hashOfKey, newAuthority, newKey, publicKeyHashOf, publicKeyOf } from './certificate.ts';
import { newInvitation } from './invitation.ts';
import { type JoinRequest, redeemInvitation, serveNewcomer } from './joinExchange.ts';
import { PeerCredential } from './peerCredential.ts';
import { SecureAcceptor } from './secureSocket.ts';

const welcomed = newKey();
const servers: Server[] = [];
const hashOf = ({ key }: Credential) => hashOfKey(publicKeyOf(key));

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Starts a peer that accepts the newcomer with the key `welcomed`, and records its requests. */
async function peer(
  authority: Credential,
  retired: readonly Credential[] = [],
): Promise<{ at: string; requests: JoinRequest[] }> {
  const requests: JoinRequest[] = [];
  const credential = new PeerCredential({ authority, retired, key: newKey() }, []);
  const redeem = async (request: JoinRequest) => {
    requests.push(request);
    return request.key === publicKeyHashOf(welcomed)
      ? success({ authority, contacts: ['10.0.0.7:7401'] })
      : failure('It was used.');
  };
  const serve = (socket: Parameters<typeof serveNewcomer>[0]) => void serveNewcomer(socket, redeem);
  const acceptor = new SecureAcceptor(credential, true, serve, () => undefined);
  const server = createServer((tcp) => acceptor.accept(tcp));
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { at: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

test('a newcomer gets the keys of the system that its invitation names, also where the first contact is gone', async () => {
  const authority = newAuthority(Date.now());
  const { at, requests } = await peer(authority);
  const invitation = newInvitation(hashOf(authority), ['127.0.0.1:1', at]);
  expect(await redeemInvitation(invitation, welcomed)).toEqual(
    success({ authority, contacts: ['10.0.0.7:7401'], ownHost: '127.0.0.1' }),
  );
  expect(requests).toEqual([
    { id: invitation.id, secret: invitation.secret, key: publicKeyHashOf(welcomed), isProven: true },
  ]);
  expect(await redeemInvitation(invitation, newKey())).toEqual(failure('It was used.'));
});

test('no request is sent to a system with another key or a forged chain', async () => {
  const own = newAuthority(Date.now());
  const other = newAuthority(Date.now());
  const foreign = await peer(other);
  expect(await redeemInvitation(newInvitation(hashOf(own), [foreign.at]), welcomed)).toMatchObject({
    error: expect.stringMatching(/^Another system answers at .*\. Nothing was sent/),
  });
  // It presents the right certificate, but has signed its own with another key.
  const forger = await peer({ key: other.key, certificate: own.certificate });
  const found = await redeemInvitation(newInvitation(hashOf(own), [forger.at]), welcomed);
  expect(found.ok).toBe(false);
  expect([foreign.requests, forger.requests]).toEqual([[], []]);
});

test('an invitation works at a system whose authority was replaced twice', async () => {
  const [third, second, first] = [0, 1, 2].map(() => newAuthority(Date.now()));
  const { at } = await peer(third!, [second!, first!]);
  expect((await redeemInvitation(newInvitation(hashOf(third!), [at]), welcomed)).ok).toBe(true);
});

test('a request that names the key of another machine has no proof, and one with a forged proof is ignored', async () => {
  const { at, requests } = await peer(newAuthority(Date.now()));
  const send = async (rest: object): Promise<void> => {
    const socket = connect({ host: '127.0.0.1', port: Number(at.split(':')[1]), rejectUnauthorized: false });
    socket.write(`${JSON.stringify({ id: 'aa', secret: 'bb', key: publicKeyHashOf(welcomed), ...rest })}\n`);
    await once(socket.resume(), 'close');
  };
  // A signature that the machine made for another connection.
  const proof = sign('sha256', Buffer.alloc(32), welcomed).toString('base64');
  await send({ publicKey: publicKeyOf(welcomed).toString('base64'), proof });
  expect(requests).toEqual([]);
  await send({});
  expect(requests).toMatchObject([{ isProven: false }]);
});
