/** The loops, timers and callable components of applications. */

export { inspectApp } from './appInspection.ts';
export { AppLoops } from './appLoops.ts';
export { AppStores, type StoredType } from './appStores.ts';
export { AppTimers } from './appTimers.ts';
export { cursorIn, type NameCursor, readNames } from './callableNames.ts';
export { readCallable } from './callableRecord.ts';
export { LoopAdmin } from './loopAdmin.ts';
export { typeReportOf } from './ringReports.ts';
