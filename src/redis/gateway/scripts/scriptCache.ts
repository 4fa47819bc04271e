import { type Key, type Result, success } from '../../../foundation/base/index.ts';
import { compileScript, type Script, sha1Hex } from '../../lua/index.ts';
import { cachedScriptBytesMax, cachedScriptsMax } from '../limits.ts';

export interface CachedScript {
  readonly script: Script;
  readonly source: string;
  readonly space: Key;
  lastUse: number;
}

/** The compiled scripts of a peer. Those of a store are private to it. The least recently used are removed. */
export class ScriptCache {
  readonly #scripts = new Map<string, CachedScript>();
  #bytes = 0;
  #uses = 0;
  readonly #compile: typeof compileScript;

  constructor(compile = compileScript) {
    this.#compile = compile;
  }

  get(space: Key, sha: string): CachedScript | undefined {
    const cached = this.#scripts.get(space + sha);
    if (cached !== undefined) cached.lastUse = ++this.#uses;
    return cached;
  }

  /** A failure is the error reply for a source that does not compile. */
  add(space: Key, source: string): Result<CachedScript, string> {
    const known = this.get(space, sha1Hex(source));
    if (known !== undefined) return success(known);

    const compiled = this.#compile(source);
    if (!compiled.ok) return compiled;

    const cached = { script: compiled.value, source, space, lastUse: ++this.#uses };
    this.#scripts.set(space + cached.script.sha, cached);
    this.#bytes += source.length;
    while (this.#scripts.size > cachedScriptsMax || this.#bytes > cachedScriptBytesMax)
      this.#remove([...this.#scripts.values()].reduce((a, b) => (a.lastUse < b.lastUse ? a : b)));
    return success(cached);
  }

  scriptsOf(space: Key): readonly CachedScript[] {
    return [...this.#scripts.values()].filter((cached) => cached.space === space);
  }

  flush(space: Key): void {
    for (const cached of this.scriptsOf(space)) this.#remove(cached);
  }

  #remove({ script, source, space }: CachedScript): void {
    this.#scripts.delete(space + script.sha);
    this.#bytes -= source.length;
  }
}
