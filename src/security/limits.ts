/** How long a certificate of a peer holds, before and after it is made. Together below the 825 days that some clients accept. */
export const certificateDaysBack = 400;
export const certificateDaysAhead = 365;
/** How long that of the authority holds: twenty years. */
export const caDaysMax = 7_300;
/** A warning appears this long before the certificate of the authority expires. */
export const caWarningDays = 365;
/** Earlier authorities that peers keep, for peers that were down and for older backups. */
export const retiredAuthoritiesMax = 8;
/** How often a running peer renews its certificate. It checks every second, because its clock may jump. */
export const certificateRenewMs = 30 * 86_400_000;
export const certificateCheckMs = 1_000;
/** A clock that says less is wrong: this program was released later. */
export const earliestClockMs = Date.UTC(2026, 0, 1);
/** How long a failed handshake explains why other peers are missing. Peers dial again sooner than that. */
export const obstacleKeptMs = 10_000;
/** A client on the same machine is disconnected if it sends nothing for this time after it has connected. */
export const localSilenceMsMax = 15_000;
/** How long the two sides of a connection may take to prove who they are. */
export const handshakeMsMax = 5_000;
/** Maximum length of what a newcomer and a peer say to each other, and how long the peer may take to answer. */
export const joinBytesMax = 16_384;
export const joinReplyMsMax = 15_000;
