/* Names of version 0.1, kept for programs written with them. New programs use the name before `as`. */
export { empty as nothing, oneOf as word } from '../base/index.ts';
export type { ServiceRequest as Asked } from './program.ts';
export { failpointTopic as milestoneTopic } from './world.ts';
