import type { FunctionInfo } from '../../lua/index.ts';
import type { ReplyWriter } from '../protocol/replyWriter.ts';
import type { Libraries } from './libraries.ts';

const engine = 'LUA';

/** The reply of FUNCTION LIST. */
export function sayLibraries(reply: ReplyWriter, libraries: Libraries, withCode: boolean): void {
  reply.array(libraries.length);

  for (const { name, code, functions } of libraries) {
    reply.map(withCode ? 4 : 3);
    sayWords(reply, 'library_name', name, 'engine', engine, 'functions');
    reply.array(functions.length);
    for (const info of functions) sayFunction(reply, info);

    if (withCode) sayWords(reply, 'library_code', code);
  }
}

/** The reply of FUNCTION STATS. */
export function sayStatistics(reply: ReplyWriter, libraries: Libraries): void {
  reply.map(2);
  sayWords(reply, 'running_script');
  reply.nil();

  sayWords(reply, 'engines');
  reply.map(1);
  sayWords(reply, engine);

  reply.map(2);
  sayWords(reply, 'libraries_count');
  reply.integer(libraries.length);
  sayWords(reply, 'functions_count');
  reply.integer(libraries.reduce((sum, { functions }) => sum + functions.length, 0));
}

function sayFunction(reply: ReplyWriter, { name, description, flags }: FunctionInfo): void {
  reply.map(3);
  sayWords(reply, 'name', name, 'description');
  if (description === undefined) reply.nil();
  else sayWords(reply, description);

  sayWords(reply, 'flags');
  reply.set(flags.length);
  for (const flag of flags) reply.simple(flag);
}

function sayWords(reply: ReplyWriter, ...words: string[]): void {
  for (const word of words) reply.bulkKey(word);
}
