/** The table of operations. */

export { operations } from './table.ts';
