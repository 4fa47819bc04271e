/** The page that shows a system. The pages of the simulator share its helpers for elements. */
export { element, make, shape, write } from './element.ts';
