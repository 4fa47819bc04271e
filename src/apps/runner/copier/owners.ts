import { lchownSync, type Stats } from 'node:fs';

export type FileOwner = readonly [uid: number, gid: number];

/** Set for programs that run as the root of containers. Only their files have several owners. */
export const ownersVariable = 'SELFMAN_KEEPS_OWNERS';

export const keepsOwners = process.env[ownersVariable] !== undefined;

/** The bits of a mode that a copy keeps. */
export const modeBits = keepsOwners ? 0o7777 : 0o777;

export function ownerOf({ uid, gid }: Stats): { readonly owner?: FileOwner } {
  return keepsOwners ? { owner: [uid, gid] } : {};
}

/** It clears the setuid bit, so the mode is set afterwards. */
export function setOwner(path: string | Buffer, owner: FileOwner | undefined): void {
  if (owner !== undefined) lchownSync(path, ...owner);
}
