/** The version in package.json. It is repeated here because a bundled program has no package.json. */
export const version = '0.5.0';
