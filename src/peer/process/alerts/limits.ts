/** Timeout for a call of the webhook, and for reading the records that alerts depend on. */
export const webhookMsMax = 5_000;
export const alertRecordsMsMax = 2_000;
/** Maximum number of alerts that fire at once, and of calls in one check. The rest waits for the next check. */
export const firingMax = 500;
export const callsPerCheckMax = 20;
/** Maximum length of the text of an alert. */
export const alertTextMax = 1_000;
/** The bytes of a refusal of the webhook that are logged. */
export const refusalTextMax = 200;
/** The records of applications and certificates are read in every third check. */
export const checksPerRecordRead = 3;
