/** The client's side of the Redis protocol, version 2: commands and their replies. */

export { encodeCommand } from './commandEncoding.ts';
export { foreignReply, type RedisReply, ReplyReader } from './replyReader.ts';
