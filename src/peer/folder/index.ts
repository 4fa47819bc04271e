/**
 * The addresses and the versions that a running peer writes to its folder. Commands on the same machine read them
 * without loading its code.
 */

export {
  type FolderNote,
  notePathIn,
  type RememberedOptions,
  readNote,
  removeNote,
  seatFolder,
  seatsIn,
  writeNote,
} from './addressFile.ts';
export { deployKeyFile } from './deployKeyFile.ts';
export { type CommittedProgram, ProgramFolder, packageArchive, packageEntry } from './programFolder.ts';
