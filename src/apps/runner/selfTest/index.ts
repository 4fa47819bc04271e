/** Tries each kind of work on this machine, and keeps the kinds that have failed away from it. */

export { SelfTest, type SelfTestJob } from './selfTest.ts';
