/** Unit tests wait for conditions, not for time. This limit only ends a wait that hangs, also on an overloaded machine. */
export const hangMs = 240_000;
