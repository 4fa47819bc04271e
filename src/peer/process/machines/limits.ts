/** The interval at which a peer searches for updates during a window, and the delay of its first search outside one. */
export const windowSearchMs = 60 * 60_000;
export const firstSearchMs = 10 * 60_000;
/** The interval at which it looks whether a package has changed. */
export const watchMs = 30_000;
/** After a failed search or an undone drain, the next attempt waits this long. After a refused one, the shorter time. */
export const setbackMs = 20 * 60_000;
export const refusalMs = 15_000;
/** Its self-test waits this long for the paths to the other peers. */
export const pathsMsMax = 20_000;
/** systemd forces a reboot after this time. */
export const shutdownMsMax = 30 * 60_000;
/** The number of refused drains in a row that count like an undone one. */
export const refusedDrainsMax = 3;
/** The interval at which a drain says what it waits for. */
export const drainReportMs = 15_000;
