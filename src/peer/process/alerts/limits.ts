/** Timeout for a call of a receiver. */
export const callMsMax = 5_000;
/** The bytes of a refusal that are reported. */
export const refusalTextMax = 200;
/** The longest pause that a receiver can ask for with `Retry-After`. */
export const retryAfterMsMax = 600_000;
/** Maximum number of calls of the plain webhook in one check. Other receivers get one. */
export const webhookCallsMax = 20;
/** The size of a message: Discord allows 2,000 characters, and ntfy makes an attachment of more than 4,096 bytes. */
export const discordBytesMax = 1_900;
export const messageBytesMax = 3_800;
/** Alertmanager gets all alerts at this interval, and drops those that have not come for the second time. */
export const repeatMs = 60_000;
export const alertLifeMs = 5 * repeatMs;
/** Checks are 5 s apart, so a heartbeat leaves at least once a minute. */
export const heartbeatMs = 52_000;
/** The number of peers that try a receiver which fails. */
export const sendersMax = 3;
/** After its start a peer needs a moment to learn which others run. */
export const senderAfterMs = 7_000;
/** Timeout for a mail. Some servers delay their greeting on purpose. */
export const mailMsMax = 20_000;
/** The pause after a failed mail, and after a refused login. Servers lock accounts that keep failing. */
export const mailRetryMs = 60_000;
export const mailLoginRetryMs = retryAfterMsMax;
/** The size of the text of a mail, and the characters of a cause in its subject. */
export const mailBytesMax = 64 * 1024;
export const subjectCauseLengthMax = 100;
/** The size of one response of a mail server. */
export const mailResponseBytesMax = 64 * 1024;
