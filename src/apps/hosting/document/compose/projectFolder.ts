import type { Result } from '../../../../foundation/base/index.ts';

/** A path without links, relative to the folder that is deployed. */
export interface Location {
  readonly path: string;
  readonly kind: 'file' | 'folder' | 'missing';
}

/** The folder that is deployed, and the files of it that go into the release. */
export interface ProjectFolder {
  /** The name of a further deployment, such as `staging`. It has its own overlay and its own files with secrets. */
  readonly environment?: string | undefined;
  /** Returns undefined if the path leads out of the folder, or to a socket or a device. */
  locate(path: string): Location | undefined;
  /** Fails unless the file is text. `isExact`: it must be UTF-8, and keeps its byte order mark. */
  read(path: string, isExact?: boolean): Result<string, string>;
  /** Keeps a file with secrets out of the release. */
  hide(path: string): void;
  isHidden(path: string): boolean;
  /** Whether a folder has files that git does not ignore. */
  isDeployed(path: string): boolean;
  /** Adds a file or a folder to the release. `withIgnored`: also the files that git ignores. */
  add(path: string, withIgnored: boolean): void;
  /** Adds the files that `.dockerignore` leaves. A Dockerfile may have such a list of its own. */
  addContext(context: string, dockerfile?: string): void;
  /** Returns a hash of the files at a path that were added so far. */
  hashOf(path: string): string;
}
