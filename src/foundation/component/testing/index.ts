/**
 * Tests one component against a story of its events, in virtual time. No test framework is needed: a mismatch throws.
 * Most names are those of kompics-testing.
 */
export { type CheckOptions, check } from './check.ts';
export { StoryError } from './report.ts';
export type { Expected, PortStory, Story, Times } from './story.ts';
export { VirtualTime } from './virtualTime.ts';
