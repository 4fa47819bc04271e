import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { System } from './system.ts';

const commands = [
  'status',
  'apps shop --long',
  'why shop',
  'decisions --limit 500',
  'logs shop -n 2000',
  'logs shop db -n 2000',
];
const commandMsMax = 20_000;

/** Saves the history, the logs and the state of the system in a new folder, and returns its path. */
export async function saveEvidence({ bed, history, members }: System): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-drill-'));

  writeFileSync(join(folder, 'history.json'), JSON.stringify(history));
  for (const { name, log } of bed.machines) writeFileSync(join(folder, `${name}.log`), log);

  const machine = members.find(({ isPeerRunning }) => isPeerRunning) ?? bed.first;
  for (const command of commands) {
    const output = await machine.selfman(command, commandMsMax).catch((error: Error) => error.message);

    writeFileSync(join(folder, `${command.split(' -')[0]!.replaceAll(' ', '-')}.txt`), output);
  }

  return folder;
}
