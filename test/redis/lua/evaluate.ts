import {
  compileScript,
  type Resp,
  runScript,
  type ScriptHost,
  type ScriptInput,
} from '../../../src/redis/lua/index.ts';

/** Answers every command with its own words, and has no budget. */
export const echoHost: ScriptHost = {
  call: (words) => ({ kind: 'array', items: words.map((text) => ({ kind: 'bulk', text })) }),
  mayCall: () => true,
  log: () => {},
  charge: () => {},
  memoryBytesMax: 64 * 1024 * 1024,
  heap: undefined,
};

/** Returns the reply of a script. A script that does not compile or is aborted gives an error reply too. */
export function replyOf(source: string, host: Partial<ScriptHost> = {}, input: Partial<ScriptInput> = {}): Resp {
  const script = compileScript(source);
  if (!script.ok) return { kind: 'error', text: script.error };
  const outcome = runScript(
    script.value,
    { keys: [], args: [], seed: 0, protocol: 2, ...input },
    { ...echoHost, ...host },
  );
  return outcome.kind === 'done' ? outcome.reply : { kind: 'error', text: outcome.error };
}

/** Returns a reply as a client library would. */
export function plain(reply: Resp): unknown {
  if ('items' in reply) return reply.items.map(plain);
  return 'text' in reply ? reply.text : 'value' in reply ? reply.value : null;
}

export function evaluate(source: string, host: Partial<ScriptHost> = {}, input: Partial<ScriptInput> = {}): unknown {
  return plain(replyOf(source, host, input));
}
