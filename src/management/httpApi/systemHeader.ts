/**
 * The header with the id of a system. Every response of a peer has it. A request with another id gets status 421 and is
 * not executed: through a tunnel or after a restore, the address of a peer may lead to another system.
 */
export const systemHeader = 'x-selfman-system';
export const otherSystemStatus = 421;
