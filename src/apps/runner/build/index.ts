/** The program that builds a project. It is copied into the release, so it imports nothing from outside. */

export { npmInstall } from './installCommands.ts';
export { type BuildInput, binFolder, buildFolder, inputFile, installScript, programFolder } from './layout.ts';
export { manifestAt, textAt } from './projectFiles.ts';
