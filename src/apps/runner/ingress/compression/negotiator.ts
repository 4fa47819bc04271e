/** The build puts the library itself in the place of this module, so that an upgrade downloads nothing. */
export { default as Negotiator } from 'negotiator';
