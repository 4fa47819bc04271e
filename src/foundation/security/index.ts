/** Keys, certificates and TLS of the peers of one system, and the peer key of a system without TLS. */
export {
  type Authorities,
  authoritiesIn,
  authoritiesOf,
  createAuthority,
  expiryWarning,
  idOfAuthority,
  listOf,
  repairedAuthority,
  textOfAuthorities,
} from './authorities.ts';
export { authorityHashOf, type Credential, newAuthority, newKey, publicKeyHashOf, publicKeyOf } from './certificate.ts';
export { ClientPort } from './clientPort.ts';
export { openWith, sealFor } from './envelope.ts';
export { type Invitation, newInvitation, parseInvitation, textOfInvitation } from './invitation.ts';
export {
  findAuthority,
  type JoinRequest,
  redeemInvitation,
  serveNewcomer,
  trusting,
  type Welcome,
} from './joinExchange.ts';
export { joinKeyIn, keyFileName, keyFileNames, type PeerKeys, readKeys, writeKeys } from './keyFile.ts';
export { readLine } from './lineSocket.ts';
export { localLogin, localPassword, localUser } from './localLogin.ts';
export { parseLogin, textOfLogin } from './loginLine.ts';
export { type Admission, PeerCredential, peersName } from './peerCredential.ts';
export { hostsAt, KeyDistribution, type Verdict } from './peerKey/keyDistribution.ts';
export { answerKeyRequest, type KeyDecision, keyIn, requestKey } from './peerKey/keyRequest.ts';
export { isOnAnyMachine, machineAddresses, plainAddress } from './peerKey/machineAddresses.ts';
export { newPeerKey, PeerKey, targetsOf } from './peerKey/peerKey.ts';
export { type AppHost, type PeerKeyRecord, readPeerKey, writePeerKey } from './peerKey/peerKeyFile.ts';
export { makePassableFolder, writePrivateFile } from './privateFile.ts';
export { dialSecured, refusePeer, SecureAcceptor, SortedConnections, welcomePeer } from './secureSocket.ts';
