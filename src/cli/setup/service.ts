import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import { attempt } from '../../foundation/base/index.ts';
import { publishFileSync, syncPathSync } from '../../foundation/disk/index.ts';
import { readKeys } from '../../foundation/security/index.ts';
import { readNote } from '../../peer/folder/index.ts';
import { runScript, settingsScript } from '../../peer/server/index.ts';
import { candidates, fetchFirst, presentPeers } from '../connection/httpClient.ts';
import { type LocalPeer, localPeers } from '../connection/localPeers.ts';
import { Exit } from '../core/exit.ts';
import { nodeFlags } from '../core/nodeFlags.ts';
import { peerOptions, systemOptions } from '../core/startOptions.ts';
import { folderOfUnit, unitFile, unitFolder, unitNameOf } from './unitFile.ts';

interface ServiceFlags {
  readonly data: string;
  readonly install?: boolean;
  readonly uninstall?: boolean;
}

/** Has the link by which the unit starts at boot. */
const wantsFolder = `${unitFolder}/multi-user.target.wants`;

/** Prints, installs or removes the unit of the peer in a folder. `words`: further options of its start. */
export async function service(words: readonly string[], { data, install, uninstall }: ServiceFlags): Promise<void> {
  checkStartOptions(words);
  if (uninstall) return removeUnit(resolve(localPeers(data).length === 0 ? data : onlyPeerIn(data, localPeers).folder));

  const peer = onlyPeerIn(data, presentPeers);
  const text = unitOf(peer, words);
  if (!install) {
    process.stdout.write(text);
    return;
  }

  checkRoot();
  if (!existsSync('/run/systemd/system'))
    throw new Exit(
      1,
      `This machine does not run systemd. Have its supervisor run: selfman start --data ${resolve(peer.folder)}`,
    );

  const unit = unitNameOf(peer.name);
  publishFileSync(`${unitFolder}/${unit}`, text, 0o644);

  const settings = await runScript(settingsScript);
  if (!settings.ok)
    console.error(`Warning: needrestart, apt and AppArmor are not set up for a peer: ${settings.error}.`);

  systemctl('daemon-reload');
  systemctl('enable', unit);
  syncPathSync(wantsFolder);

  console.log(`${unitFolder}/${unit} starts peer ${peer.name} at boot. Its log: journalctl -u ${unit}`);
  if ((await fetchFirst(candidates(undefined, peer.folder), '/health')) === undefined) return systemctl('start', unit);
  console.log(`The peer is running now. If you started it by hand, stop it. Then run: systemctl restart ${unit}`);
}

/** Stops the peer of a folder, which need not exist any more. The peer remains a member of its system. */
function removeUnit(folder: string): void {
  const unit = unitToRemove(folder, unitFolder);

  checkRoot();
  systemctl('disable', '--now', unit);
  rmSync(`${unitFolder}/${unit}`);
  syncPathSync(unitFolder);
  systemctl('daemon-reload');

  console.log(`${unit} is stopped and removed.${existsSync(folder) ? ` Its data stays in ${folder}.` : ''}`);
}

/** Returns the unit in `directory` that runs a data folder. Throws with the folders that have a unit if none does. */
export function unitToRemove(folder: string, directory: string): string {
  const names = (attempt(() => readdirSync(directory)) ?? []).filter((name) => /^selfman-.*\.service$/.test(name));
  const folders = names.map((name) => folderOfUnit(attempt(() => readFileSync(`${directory}/${name}`, 'utf8')) ?? ''));

  const unit = names[folders.indexOf(folder)];
  if (unit !== undefined) return unit;

  const others = folders.filter((one) => one !== undefined).sort();
  const advice = others.length === 0 ? 'No other folder has a unit.' : `Folders with a unit: ${others.join(', ')}.`;
  throw new Exit(1, `Nothing was removed: no unit in ${directory} runs ${folder}. ${advice}`);
}

function checkRoot(): void {
  if (process.getuid?.() !== 0)
    throw new Exit(1, `Only root can write to ${unitFolder}. Run the same command with sudo.`);
}

/** Without this check an invalid option would show only when systemd starts the peer. */
function checkStartOptions(words: readonly string[]): void {
  const start = new Command().helpOption(false).option('--name <name>');
  for (const option of [...peerOptions(), ...systemOptions()]) start.addOption(option);
  start.configureOutput({ outputError: () => undefined }).exitOverride(({ message }) => {
    throw new Exit(2, `No unit was made: ${message.replace(/^error: /, '')}`);
  });

  const { ca } = start.parse(words, { from: 'user' }).opts<{ ca?: string }>();
  if (ca !== undefined && !isAbsolute(ca))
    throw new Exit(2, `No unit was made: systemd starts the peer in another folder. Use --ca ${resolve(ca)}.`);
}

function onlyPeerIn(data: string, find: (data: string) => readonly LocalPeer[]): LocalPeer {
  const own = readNote(data);
  const peers = own === undefined ? find(data).filter(({ name }) => !name.includes('/')) : [{ ...own, folder: data }];
  if (peers.length === 1) return peers[0]!;

  if (peers.length === 0)
    throw new Exit(
      2,
      `There is no peer in ${data}. Start it once with selfman start or selfman join, and give its folder with --data.`,
    );

  throw new Exit(
    2,
    `There are several peers. Choose one with --data: ${peers.map(({ folder }) => folder).join(', ')}.`,
  );
}

function unitOf({ name, folder }: LocalPeer, words: readonly string[]): string {
  const data = resolve(folder);
  const keys = readKeys(data);
  if (!keys.ok) throw new Exit(1, `${keys.error}.`);

  // Without the option a lone peer at a network address would get TLS.
  const insecure = keys.value === undefined && !readNote(data)?.isSecured ? ['--insecure'] : [];
  const program = [process.execPath, ...nodeFlags, fileURLToPath(new URL('../main.js', import.meta.url))];
  const folders = [dirname(process.execPath), ...(process.env['PATH'] ?? '').split(delimiter)];
  const path = [...new Set(folders)].filter((one) => isAbsolute(one) && !one.includes('node_modules')).join(delimiter);
  const { uid: user, gid: group } = statSync(`${data}/identity.json`);

  try {
    return unitFile({
      name,
      data,
      command: [...program, 'start', '--data', data, ...insecure, ...words],
      user,
      group,
      path,
    });
  } catch (error) {
    throw new Exit(2, `No unit was made: ${(error as Error).message}.`);
  }
}

function systemctl(...words: string[]): void {
  const { status, error } = spawnSync('systemctl', words, { stdio: 'inherit' });
  if (status !== 0)
    throw new Exit(1, `systemctl ${words.join(' ')} failed${error === undefined ? '' : `: ${error.message}`}.`);
}
