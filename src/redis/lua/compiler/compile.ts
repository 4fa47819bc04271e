import { failure, type Result, success } from '../../../foundation/base/index.ts';
import * as constructors from '../runtime/constructors.ts';
import * as operators from '../runtime/operators.ts';
import { allocate, isStackOverflow, poll, run } from '../runtime/run.ts';
import type { Table } from '../runtime/table.ts';
import { all, first, isTrue, type LuaFunction, none } from '../runtime/values.ts';
import { Generator } from './generator.ts';
import { SyntaxFailure } from './lexer.ts';
import { parse } from './parser.ts';

/** Everything that generated code can name. */
const support = { ...operators, ...constructors, allocate, poll, run, all, first, isTrue, none };
const prelude = `"use strict";const{${Object.keys(support)}}=support;return `;

/** Returns a chunk name as error messages show it. */
function shortName(name: string, bytesMax: number): string {
  if (name[0] === '=' || name[0] === '@') return name.slice(1, 60);
  const start = name.slice(0, bytesMax).split(/[\r\n]/)[0]!;
  return `[string "${start}${start.length < name.length ? '...' : ''}"]`;
}

/** Compiles a chunk to a function, or returns Lua's error message. The function keeps no state between calls. */
export function compileChunk(source: string, name: string, globals: Table): Result<LuaFunction, string> {
  try {
    const generator = new Generator(name, shortName(name, 43), globals);
    const code = prelude + generator.function(parse(source));
    return success(new Function('support', 'S', 'K', code)(support, generator.sites, generator.constants));
  } catch (error) {
    if (error instanceof SyntaxFailure) return failure(`${shortName(name, 63)}:${error.line}: ${error.message}`);
    if (isStackOverflow(error)) return failure(`${shortName(name, 63)}: function or expression too complex`);
    if (error instanceof EvalError) return failure('this JavaScript environment forbids compiling code');
    throw error;
  }
}
