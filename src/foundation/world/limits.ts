/** Maximum length of a message between two peers. Larger data is sent in chunks. */
export const messageBytesMax = 16 * 1024 * 1024;
/** A frame of this length takes no more messages: the next message starts another frame. */
export const frameBytesGoal = 1024 * 1024;
/** Number of frame writers that a peer keeps for its next turn. */
export const spareWritersMax = 16;
/** Up to this number of addresses a linear search is faster than a map, whose table costs more than a frame. */
export const scannedAddressesMax = 8;
/** Maximum length of a frame: its last message may exceed `frameBytesGoal`. */
export const frameBytesMax = frameBytesGoal + messageBytesMax + 1024;
/**
 * Maximum number of bytes that wait for one peer. Further frames are dropped: messages may be lost anyway, and the
 * senders retry.
 */
export const outboundBytesMax = 64 * 1024 * 1024;
/** Maximum length of a record in the journal. */
export const recordBytesMax = 32 * 1024 * 1024;
/** Maximum length of a row's key in the engine. */
export const rowKeyBytesMax = 68 * 1024;
/** A client is congested if more than this number of bytes waits to be sent to it. */
export const outputHighBytes = 1024 * 1024;
/** Maximum number of client connections at the same time. */
export const connectionsMax = 10_000;
