import { levelFor } from '../../foundation/base/index.ts';

/**
 * The largest command of a client, encoded. It is never split. It is sent alone in a message of at most 16 MiB, and is
 * alone in its log entry. A new leader must receive all uncommitted entries at once (`syncBytesMax` of the cells, 14
 * MiB).
 */
export const commandBytesMax = 12 * 1024 * 1024;
/**
 * The largest command that a router creates: the part of a transaction for one cell also names all other participants.
 * It must fit into a message and an entry too.
 */
export const partBytesMax = 13 * 1024 * 1024;
/** The largest group of operations that is sent as one message. */
export const groupBytesMax = 4 * 1024 * 1024;

/** No command needs a higher feature level, so from this one on none is checked. */
export const highestCommandLevel = levelFor.longKeys;

/** The latest expiry of a field that Redis accepts, in milliseconds since 1970: in the year 4199. */
export const fieldExpiryMsMax = 2 ** 46 - 1;
