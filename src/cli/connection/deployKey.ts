import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { deployKeyFile } from '../../peer/folder/index.ts';
import { presentPeers } from './httpClient.ts';

/** In a system without passwords, what runs on the peers is changed with what stands in the folder of a peer. */
export function deployKeyIn(data: string): Readonly<Record<string, string>> {
  const file = presentPeers(data)
    .map(({ folder }) => join(folder, deployKeyFile))
    .find(existsSync);
  return file === undefined ? {} : { 'x-deploy-key': readFileSync(file, 'utf8') };
}
