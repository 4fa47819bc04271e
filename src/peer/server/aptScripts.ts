/** The scripts that run apt. Each can be repeated after an interruption. */
import { aptLockSecondsMax } from './limits.ts';

/** While this file exists, the package of PostgreSQL creates and starts no server of its own. */
const postgresSettings = '/etc/postgresql-common/createcluster.d/selfman.conf';
/** dpkg keeps an edited file of settings, and does not ask. */
const keepSettings = ['--force-confdef', '--force-confold'];

export const scriptPrelude = `
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C
umask 022
cd /`;

/** Ubuntu's `needrestart` would restart services after the upgrade of a library. */
export const unattended = 'export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none';

export const aptOptions = [
  `-o DPkg::Lock::Timeout=${aptLockSecondsMax}`,
  ...keepSettings.map((option) => `-o DPkg::Options::=${option}`),
  '--yes --no-install-recommends',
].join(' ');

/** It installs what a new version needs, such as a kernel, and removes nothing. */
export const upgradeCommand = `apt-get upgrade --with-new-pkgs ${aptOptions}`;

export const withoutPostgresServer = `
mkdir -p "$(dirname ${postgresSettings})"
echo 'create_main_cluster = false' > ${postgresSettings}
trap 'rm -f ${postgresSettings}' EXIT`;

/** After a power loss apt needs this first. It then repairs what dpkg alone cannot. */
export const resumeDpkg = `[ -z "$(ls /var/lib/dpkg/updates)" ] || dpkg ${keepSettings.join(' ')} --configure --pending || true`;

/** Fetches the lists of packages. apt does not wait for their lock. */
export function refreshScript(options = ''): string {
  return `
end=$(($(date +%s) + ${aptLockSecondsMax}))
until said=$(apt-get update ${options} 2>&1); do
  echo "$said"
  echo "$said" | grep -q 'Could not get lock'
  [ "$(date +%s)" -lt $end ]
  sleep 5
done
echo "$said"`;
}

/** apt adds missing dependencies only if no package is named, and unpacks a torn package again only if it is named. */
export function repairScript(install: string): string {
  return `
${install} || true
torn=$(dpkg-query --show --showformat '\${db:Status-Abbrev} \${binary:Package}\\n' | awk '$1 ~ /^[ih](H|.R)/ { print $2 }')
[ -z "$torn" ] || ${install} --reinstall $torn`;
}

/** Succeeds if dpkg has begun something that it has not finished. */
export const isInterruptedCommand = `{ [ -n "$(ls /var/lib/dpkg/updates)" ] || dpkg-query --show --showformat '\${db:Status-Abbrev}\\n' | grep -qE '^[ih]([HUFWt]|.R)'; }`;

/** A machine whose dpkg was interrupted downloads during its turn. */
export const downloadScript = `
${unattended}
${isInterruptedCommand} || ${upgradeCommand} --download-only`;

/** Old kernels would fill `/boot`. apt keeps the one that runs, and the newest. */
const removeKernels = `
kernels=$(apt-get autoremove --simulate | awk '$1 == "Remv" && $2 ~ /^linux-(image|modules|headers)-.*[0-9][.][0-9]/ { print $2 }' | grep -vF "$(uname -r)" || true)
[ -z "$kernels" ] || dpkg --purge $kernels || true`;

/** It fails if any script of a package does, such as the one that writes the initramfs. */
export const upgradeScript = `
${unattended}
${withoutPostgresServer}
${resumeDpkg}
${repairScript(`apt-get install ${aptOptions} --fix-broken --no-remove`)}
${removeKernels}

due=$(${upgradeCommand} --simulate | grep ^Inst || true)
${upgradeCommand}
[ -z "$due" ] || [ "$due" != "$(${upgradeCommand} --simulate | grep ^Inst)" ] || { echo 'E: apt has installed nothing'; exit 1; }
if ${isInterruptedCommand}; then echo 'E: dpkg has left packages unfinished: see dpkg --audit'; exit 1; fi
sync`;
