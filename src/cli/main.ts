#!/usr/bin/env node
// The commands run from their bundle, because loading their modules takes longer than most of them (docs/decisions/0068).
const bundle = new URL('../program/cli/commandLine.js', import.meta.url);
const { runCommandLine }: typeof import('./commandLine.ts') = await import(bundle.href);

await runCommandLine();
