/**
 * The addresses that a running peer writes to its folder. Commands on the same machine find the peer by them, without
 * loading its code.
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
