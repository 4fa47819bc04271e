#!/bin/sh
//usr/bin/env true; [ "$1" = start ] || [ "$1" = join ] && exec node --max-semi-space-size=64 "$0" "$@"; exec node "$0" "$@"

// The shell runs the second line, which is a comment for Node. A peer needs options of Node, and `env` of Alpine has no
// `-S` to pass them. This file is in the repository, so that npm can link the command before the first build.
import './checkNode.js';
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';

const program = new URL('../dist/cli/main.js', import.meta.url);
if (existsSync(program)) {
  await import(program.href);
} else {
  const folder = dirname(import.meta.dirname);
  console.error(`Selfman is not built yet. Run "npm run build" in ${folder} and try again.`);
  process.exitCode = 1;
}
