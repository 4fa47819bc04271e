/** TLS, users, tokens and the audit trail. */

export type { AuditEnd, AuditTrail } from './auditTrail.ts';
export { expelledText, isOpen, lostKeys } from './ownKeys.ts';
export { PeerKeyService, type StoredPeerKey } from './peerKeyService.ts';
export { PeerSecurity, type SecurityHost } from './peerSecurity.ts';
export { coversApp, isAppPattern, type Token, Tokens, tokenNamePattern } from './tokens.ts';
