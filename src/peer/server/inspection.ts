import type { Distribution, ServerReport } from '../../management/httpApi/index.ts';
import { isInterruptedCommand, upgradeCommand } from './aptScripts.ts';
import { namesMax } from './limits.ts';
import { isEarlier } from './nodeRelease.ts';

/** The facts of a `ServerReport` that the machine itself has. */
export type Inspection = Omit<ServerReport, 'nodeVersion' | 'newerNode'>;

/** The boot time is computed from the uptime, so it wavers. */
const bootSlackSeconds = 5;

/** A line of `/proc/PID/maps`. */
const replacedPattern = '^[^ ]+ r-xp [^/]+/(usr|lib).* [(]deleted[)]$';

export const distributionScript = `(. /etc/os-release; echo "distribution $ID,$VERSION_ID,$VERSION_CODENAME")`;

/** Prints lines of the form `KEY VALUE`, and changes nothing. */
export const inspectionScript = `
set +e
${distributionScript}
${upgradeCommand} --simulate 2>&1 | sed 's/^/upgrade /'

# No simulation lists all updates: even dist-upgrade keeps those back that would remove too much.
# A later ordinary version has the fix of a security update too. PostgreSQL's repository does not mark its fixes.
apt list --upgradable 2> /dev/null | awk -F / 'NF > 1 { print $1 }' | xargs -r apt-cache madison | grep -E '[|].*[|].*(security|-pgdg).* Packages$' |
  while IFS=' |' read -r name version source; do
    dpkg --compare-versions "$version" gt "$(dpkg-query --show --showformat '\${Version}\\n' "$name" | head -n 1)" && echo "fixed $name"
  done

${isInterruptedCommand} && echo interrupted yes
stat --format 'changed %Y' /var/lib/dpkg/status

echo "running $(uname -r)"
echo "now $(date +%s)"
grep ^btime /proc/stat
stat --format 'kernel %Z %n' /boot/vmlinuz-*
[ ! -e /run/reboot-required ] || echo requested yes

# Code of the system that was replaced while it runs. A container has another /usr.
for maps in $(grep -lE '${replacedPattern}' /proc/[0-9]*/maps); do
  [ "\${maps%/*}/root/usr" -ef /usr ] && grep -E '${replacedPattern}' $maps
done | awk '{ print "replaced", $6 }' | sort -u
true`;

/** Returns a function for the values of a key in such lines. It ignores other lines. */
export function valuesIn(output: string): (key: string) => readonly string[] {
  const lines = output.split('\n');

  return (key) => lines.filter((line) => line.startsWith(`${key} `)).map((line) => line.slice(key.length + 1).trim());
}

export function parseDistribution(value = ''): Distribution {
  const [id, version = '', codename = ''] = value.replace(/[^\w.,-]/g, '').split(',');

  return { id: id || 'linux', version, codename };
}

export function parseInspection(output: string): Inspection {
  const all = valuesIn(output);
  const updates = updatesIn(all('upgrade'));
  const security = [
    ...new Set([...updates.flatMap(({ name, isSecurity }) => (isSecurity ? name : [])), ...all('fixed')]),
  ];
  const baseFiles = updates.find(({ name }) => name === 'base-files');
  const isInterrupted = all('interrupted').length > 0;
  const isKeptBack = (name: string): boolean => !isInterrupted && updates.every((update) => update.name !== name);

  return {
    distribution: parseDistribution(all('distribution')[0]),
    updates: Math.max(updates.length, Number(isInterrupted)),
    securityUpdates: security.slice(0, namesMax),
    keptBack: security.filter(isKeptBack).slice(0, namesMax),
    changesRelease: baseFiles !== undefined && releaseOf(baseFiles.from) !== releaseOf(baseFiles.to),
    rebootReason: rebootReasonIn(all),
    checkProblem: all('upgrade')
      .find((line) => /^E: |apt-get: not found/.test(line))
      ?.replace(/^E: /, 'apt fails: '),
    changedAtMs: Number(all('changed')[0]) * 1_000 || undefined,
  };
}

interface Update {
  readonly name: string;
  /** Empty for a new package. */
  readonly from: string;
  readonly to: string;
  readonly isSecurity: boolean;
}

/** Parses lines such as `Inst libssl3 [3.0.11-1] (3.0.13-1 Debian-Security:12/stable-security [amd64])`. */
function updatesIn(lines: readonly string[]): readonly Update[] {
  return lines.flatMap((line) => {
    const [, name, from = '', to = '', origins = ''] =
      /^Inst ([^\s:]+)\S* (?:\[(\S+)\] )?\((\S+) ([^)]*)\)/.exec(line) ?? [];

    return name === undefined ? [] : { name, from, to, isSecurity: /security/i.test(origins) };
  });
}

/** `base-files` has versions such as `12.4+deb12u11` and `13ubuntu10.2`. */
function releaseOf(version: string): string | undefined {
  return /^\d+(ubuntu\d+)?/.exec(version)?.[0];
}

function rebootReasonIn(all: ReturnType<typeof valuesIn>): string | undefined {
  const replaced = all('replaced')[0]
    ?.split('/')
    .at(-1)
    ?.replace(/[.]dpkg-\w+$/, '');
  const ofLibrary = replaced && `programs still use the old ${replaced}`;
  const requested = all('requested').length > 0 ? 'a package has asked for it' : undefined;

  return kernelReasonIn(all) ?? ofLibrary ?? requested;
}

/** Kernels of another flavour, such as `rt` or `cloud`, do not count. */
function kernelReasonIn(all: ReturnType<typeof valuesIn>): string | undefined {
  const [running = ''] = all('running');
  const flavourOf = (release: string): string => release.replace(/^[\d.]+([-+~][a-z.+]*\d[\da-z.+]*)?(-|$)/, '');
  const kernels = all('kernel').map((line) => ({
    seconds: Number.parseInt(line, 10),
    release: line.replace(/^.*\/vmlinuz-/, ''),
  }));

  const newer = kernels.filter(
    ({ release }) => flavourOf(release) === flavourOf(running) && isEarlier(running, release),
  );
  const newest = newer.sort((a, b) => (isEarlier(a.release, b.release) ? -1 : 1)).at(-1);
  if (newest !== undefined) return `Linux ${newest.release} is installed, and ${running} runs`;

  const { seconds = 0 } = kernels.find(({ release }) => release === running) ?? {};
  const isReplaced = seconds > Number(all('btime')[0]) + bootSlackSeconds && seconds <= Number(all('now')[0]);
  return isReplaced ? `Linux ${running} was updated after the boot` : undefined;
}
