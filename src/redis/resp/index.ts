/** The client's side of the Redis protocol, version 2: commands and their replies. */

export { encodeCommands } from './commandEncoding.ts';
export { foreignReply, type RedisReply, ReplyReader, stringIn } from './replyReader.ts';
