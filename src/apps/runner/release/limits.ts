/** Timeout of an installation, and how much of its output an error quotes. */
export const installMsMax = 1_800_000;
export const installErrorLengthMax = 500;
