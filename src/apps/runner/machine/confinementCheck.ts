import { spawnSync } from 'node:child_process';
import { localCommands } from './firewall/localRules.ts';
import { findNft, missingNft } from './firewall/nftShell.ts';
import { tableCommands } from './firewall/rules.ts';
import { findProgram } from './isolation/launcher.ts';
import { probeMsMax } from './limits.ts';

const table = 'inet selfman_check';

/** Returns why a peer in this process could not keep applications from its ports. It changes nothing. */
export function confinementObstacle(): string | undefined {
  if (process.getuid?.() !== 0) return 'it does not run as root';
  if (findProgram('bwrap') === undefined) return 'bwrap is missing (apt install bubblewrap)';

  const nft = findNft();
  if (nft === undefined) return missingNft;

  const commands = [...tableCommands(table), ...localCommands(table)];
  const { status } = spawnSync(nft, ['--check', commands.join('; ')], { timeout: probeMsMax });
  return status === 0 ? undefined : 'its kernel refuses the rules of nftables';
}
