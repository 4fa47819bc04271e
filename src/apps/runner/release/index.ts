/** The files of releases: packing, unpacking and installation. */

export { pack, unpack } from './archive.ts';
export { buildCommand } from './buildCommand.ts';
export { releaseFoldersOn } from './installation.ts';
export { installErrorLengthMax } from './limits.ts';
export { ReleaseFolders } from './releaseFolders.ts';
export { Standby } from './standby.ts';
