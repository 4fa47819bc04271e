/**
 * The validity of a peer's certificate before and after its creation. The total is below the 825 days that some clients
 * accept.
 */
export const certificateDaysBack = 400;
export const certificateDaysAhead = 365;
/** The validity of the authority's certificate: twenty years. */
export const caDaysMax = 7_300;
/** A warning appears this long before the certificate of the authority expires. */
export const caWarningDays = 365;
/** Earlier authorities that peers keep, for peers that were down and for older backups. */
export const retiredAuthoritiesMax = 8;
/** How often a running peer renews its certificate. It checks every second, because its clock may jump. */
export const certificateRenewMs = 30 * 86_400_000;
export const certificateCheckMs = 1_000;
/** An earlier time is invalid: this program was released later. */
export const earliestClockMs = Date.UTC(2026, 0, 1);
/** How long a failed handshake explains why other peers are missing. Peers dial again sooner than that. */
export const obstacleKeptMs = 10_000;
/** A client on the same machine is disconnected if it sends nothing for this time after it has connected. */
export const localSilenceMsMax = 15_000;
/** The timeout for mutual authentication. */
export const handshakeMsMax = 5_000;
/** The maximum size of a message in the join exchange, and the timeout for the peer's reply. */
export const joinBytesMax = 16_384;
export const joinReplyMsMax = 15_000;

/** The random bytes in the peer key, and in a nonce of its proof. */
export const peerKeyBytes = 32;
export const nonceBytes = 16;
/** The maximum size of a line of that proof, and of the reply to a request for the key. */
export const proofLineBytesMax = 1_024;
export const keyReplyBytesMax = 131_072;
/** The folders that such a reply names. */
export const offeredFoldersMax = 16;
/**
 * The longest life of an application after its peer has died or left, with a margin: 5 s for alerts, 4 s for open
 * requests, and 5 s after SIGTERM.
 */
export const orphanedMsMax = 20_000;
/** A longer pause between two requests for the key starts that wait again. A peer repeats its request sooner. */
export const keyRequestGapMsMax = 8_000;
