/** Maximum nesting of lists and objects in a value of an import. */
export const jsonDepthMax = 1_000;
