/**
 * Whether `new Function` may be used. The video player runs under content security policies that forbid it, and even an
 * attempt is reported there, so its bundle replaces this module (scripts/bundle.mjs).
 */
export const canCompile: boolean = true;
