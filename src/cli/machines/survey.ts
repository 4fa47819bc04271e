import { attempt, isLoopback, publicAddressOf } from '../../foundation/base/index.ts';
import type { Distribution } from '../../management/httpApi/index.ts';
import { type FolderNote, notePathIn } from '../../peer/folder/index.ts';
import {
  commandFile,
  dataFolder,
  distributionScript,
  hashFileName,
  hasSettingsCommand,
  lockFile,
  nodeFolder,
  parseDistribution,
  programFolder,
  stepSecondsMax,
  valuesIn,
} from '../../peer/server/index.ts';
import { unitNameOf } from '../setup/unitFile.ts';
import { debianPackages, defaultPostgres, programPackages } from './debianPackages.ts';
import type { RemoteShell } from './remoteShell.ts';

/** The state of a machine, as far as it decides what `machine add` and `machine remove` do. */
export interface Survey {
  /** The name of its peer, which a new one gets from the machine. */
  readonly name: string;
  /** As `uname -m` prints it. */
  readonly architecture: string;
  readonly distribution: Distribution;
  /** Its own address at which SSH has reached it. Another one if that is local, or if it has a public one of IPv4. */
  readonly address: string | undefined;
  readonly addresses: readonly string[];
  /** It has an address of IPv6 that other machines may reach. */
  readonly hasIpv6: boolean;
  readonly hasApt: boolean;
  readonly hasSystemd: boolean;
  readonly missingPackages: readonly string[];
  /** Its packages of PostgreSQL and of extensions. */
  readonly postgresPackages: readonly string[];
  /** It has the files of `settingsScript`. */
  readonly hasSettings: boolean;
  /** The TCP ports with a listener. */
  readonly busyPorts: readonly number[];
  /** The SHA-256 of the archives that are installed. */
  readonly nodeHash: string | undefined;
  readonly programHash: string | undefined;
  /** The origin of the command `selfman`: `machine add`, or another installation. */
  readonly command: 'own' | 'other' | 'missing';
  /** The note of the peer in the data folder. */
  readonly note: FolderNote | undefined;
  /** The unit of that peer is active, and starts at boot. */
  readonly isRunning: boolean;
  /** A step of another run holds the lock. */
  readonly isChanging: boolean;
}

const unfinishedStates = ['half-installed', 'unpacked', 'half-configured', 'triggers-awaited', 'triggers-pending'];

/** Prints lines of the form `KEY VALUE`, and changes nothing. A fact that a machine lacks has no line. */
const script = `
set +e
exec 2> /dev/null
[ -e ${lockFile} ] && ! flock --nonblock ${lockFile} true && echo changing yes
echo "hostname $(uname -n)"
echo "architecture $(uname -m)"
echo "addresses $(echo "$SSH_CONNECTION" | cut -d ' ' -f 3) $(hostname -I)"
command -v apt-get > /dev/null && echo apt yes
[ -d /run/systemd/system ] && echo systemd yes
dpkg-query --show --showformat '\${db:Status-Status} \${Package}\\n' ${debianPackages.join(' ')} 'postgresql-[0-9]*'
for name in ${programPackages.join(' ')}; do command -v $name > /dev/null && echo "tool $name"; done
${hasSettingsCommand} && echo settings yes
${distributionScript}
cat /proc/net/tcp /proc/net/tcp6 | awk '$4 == "0A" { sub(/.*:/, "", $2); print "port", $2 }'
sed 's/^/node /' ${nodeFolder}/${hashFileName}
sed 's/^/program /' ${programFolder}/${hashFileName}
if grep -q ${programFolder} ${commandFile}; then echo command own; elif command -v selfman > /dev/null; then echo command other; fi
echo "note $(tr -d '\\n' < ${notePathIn(dataFolder)})"
for file in /etc/systemd/system/selfman-*.service; do
  unit=\${file##*/}
  systemctl --quiet is-active "$unit" && systemctl --quiet is-enabled "$unit" && echo "running $unit"
done
true`;

/** Reads the state of a machine. If a step of an interrupted run still goes on there, it waits for its end. */
export async function survey(shell: RemoteShell): Promise<Survey> {
  const first = parseSurvey(await shell.read(script));
  if (!first.isChanging) return first;

  console.log(`${shell.label}: waiting for a step of an earlier run`);
  await shell.read(`flock --wait ${stepSecondsMax} ${lockFile} true`);
  return parseSurvey(await shell.read(script));
}

/** Ignores other lines, such as those that the profile of a shell prints. */
export function parseSurvey(output: string): Survey {
  const all = valuesIn(output);
  const last = (key: string): string | undefined => all(key).at(-1);

  const note = attempt(() => JSON.parse(last('note') ?? '') as FolderNote);
  const name = note?.name ?? (last('hostname') ?? '').replaceAll(/[^A-Za-z0-9._-]/g, '-');
  const addresses = last('addresses')?.split(/\s+/).filter(isForOtherMachines) ?? [];
  const postgresPackages = all('installed').filter((one) => /^postgresql-\d/.test(one));

  // The program of a package that dpkg has not finished does not count.
  const isUnfinished = (one: string): boolean => unfinishedStates.some((state) => all(state).includes(one));
  const isPresent = (one: string): boolean =>
    one === defaultPostgres
      ? postgresPackages.some((found) => /^postgresql-\d+$/.test(found))
      : all('installed').includes(one) || (all('tool').includes(one) && !isUnfinished(one));

  return {
    name,
    distribution: parseDistribution(last('distribution')),
    architecture: last('architecture') ?? 'unknown',
    address: preferredIn(addresses),
    addresses,
    hasIpv6: addresses.some((address) => address.includes(':')),
    hasApt: last('apt') === 'yes',
    hasSystemd: last('systemd') === 'yes',
    missingPackages: debianPackages.filter((one) => !isPresent(one)),
    postgresPackages,
    hasSettings: last('settings') === 'yes',
    busyPorts: all('port').map((digits) => Number.parseInt(digits, 16)),
    nodeHash: last('node'),
    programHash: last('program'),
    command: (['own', 'other'] as const).find((one) => one === last('command')) ?? 'missing',
    note,
    isRunning: note !== undefined && all('running').includes(unitNameOf(name)),
    isChanging: last('changing') === 'yes',
  };
}

/** Not all servers have IPv6, nor do hosted CI runners. */
function preferredIn(addresses: readonly string[]): string | undefined {
  const [reached] = addresses;
  if (reached === undefined || !reached.includes(':') || publicAddressOf(reached) === undefined) return reached;

  return addresses.find((one) => !one.includes(':') && publicAddressOf(one) !== undefined) ?? reached;
}

function isForOtherMachines(address: string): boolean {
  return /^[\da-f:.]+$/i.test(address) && !isLoopback(address) && !/^(fe80:|169\.254\.)/i.test(address);
}
