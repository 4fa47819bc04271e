/** Tests of SCRIPT KILL and the reply BUSY: here a script ends by itself. */
export const leftOut = [
  'Timedout read-only scripts can be killed by SCRIPT KILL',
  'Timedout read-only scripts can be killed by SCRIPT KILL even when use pcall',
  'Timedout script does not cause a false dead client',
  'Timedout script link is still usable after Lua returns',
  'Timedout scripts and unblocked command',
  "Timedout scripts that modified data can't be killed by SCRIPT KILL",
  'SHUTDOWN NOSAVE can kill a timedout script anyway',
  'MULTI and script timeout',
  'EXEC and script timeout',
  'MULTI-EXEC body and script timeout',
  'just EXEC and script timeout',
];

/** The tests of Redis 7.0 that fail, by the reason. */
export const differences: Readonly<Record<string, readonly string[]>> = {};
