/** Lua 5.1 with the environment of Redis scripts, compiled to JavaScript. See docs/internals/lua.md. */
export { compileLibrary, functionsOf, nameOfLibrary, runFunction } from './functions.ts';
export type { FunctionInfo, Heap, Resp, ScriptHost } from './host.ts';
export { sourceBytesMax } from './limits.ts';
export { compileScript, runScript, type Script, type ScriptInput, type ScriptOutcome } from './script.ts';
export { sha1Hex } from './sha1.ts';
