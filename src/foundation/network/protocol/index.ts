/** The messages by which peers open streams to each other, and the choice between paths. */
export { type ChannelMessage, channelMessage, type LinkState, type Query, type Reply } from './channelMessages.ts';
export { channelTickMs, pingMs } from './limits.ts';
export { noPaths, type Path, type PathKind, type Paths, PathTable } from './pathTable.ts';
export { formatPreamble, keyDemand, type Preamble, parsePreamble, preambleStart, type Service } from './preamble.ts';
