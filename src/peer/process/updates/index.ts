/** Rehearsals, and the updates of images (docs/internals/updates.md). */

export { databaseUpgrade } from './databaseUpgrade.ts';
export { rehearsal } from './rehearsal.ts';
export { update } from './update.ts';
export { UpdateAdmin } from './updateAdmin.ts';
export { UpdateLoop } from './updateLoop.ts';
export type { UpdateHost, UpdateParts } from './updateParts.ts';
