import { type Machine, SecretMask } from '../machine/index.ts';
import { baseEnvironment, type PackedRelease } from '../workload/index.ts';
import { installCommand } from './installCommand.ts';
import { installErrorLengthMax, installMsMax } from './limits.ts';
import { ReleaseFolders } from './releaseFolders.ts';

/** Returns the release folders of a machine. */
export function releaseFoldersOn(machine: Machine): ReleaseFolders {
  return new ReleaseFolders({
    isAlone: machine.isAlone,
    uidOf: (owner) => machine.uidOf(owner),
    install: (owner, release, scratch) => install(machine, owner, release, scratch),
    changed: machine.changed,
  });
}

/** Packages may run scripts when they are installed, so the installation is isolated too. */
function install(machine: Machine, owner: PackedRelease, release: string, scratch: string): Promise<void> {
  const command = owner.isolation === 'container' ? '' : installCommand(release);

  return machine.lend(owner, release, async () => {
    if (command !== '')
      await machine.confinement.whileBuilding(owner, () => run(machine, owner, { command, release, scratch }));
  });
}

async function run(
  machine: Machine,
  owner: PackedRelease,
  { command, release, scratch }: { readonly command: string; readonly release: string; readonly scratch: string },
): Promise<void> {
  const home = machine.makeHome(owner, scratch, true);
  const env = { ...owner.buildSecrets, ...baseEnvironment(release, home) };
  const values = Object.values(owner.buildSecrets ?? {});
  const masks = { output: new SecretMask(values), errors: new SecretMask(values) };
  let output = '';

  const request = { release, home, env, isBuilding: true };
  const group = machine.start({ ...owner, command }, request, (chunk, isError) => {
    output = (output + String((isError ? masks.errors : masks.output).add(chunk))).slice(-installErrorLengthMax);
  });

  const timeout = setTimeout(() => {
    output = `it took more than ${installMsMax / 60_000} minutes`;
    void group.end(0);
  }, installMsMax);

  const { code } = await group.ended;
  clearTimeout(timeout);
  await group.end(0);
  if (code !== 0) throw new Error(`its packages cannot be installed: ${output.trim()}`);
}
