/** The scripts that install and remove software on a machine. Each can be repeated after an interruption. */
import { shellWord } from '../../foundation/base/index.ts';
import {
  addedPackagesFile,
  commandFile,
  dataFolder,
  hashFileName,
  installFolder,
  nodeFolder,
  programFolder,
} from './layout.ts';
import { aptLockSecondsMax, connectSecondsMax, stalledSecondsMax } from './limits.ts';
import type { NodeArchive } from './nodeRelease.ts';

const draft = `${installFolder}/draft`;
const download = `${installFolder}/archive.tar.gz`;

/** While this file exists, the package of PostgreSQL creates and starts no server of its own. */
const postgresSettings = '/etc/postgresql-common/createcluster.d/selfman.conf';

/** Ubuntu's `needrestart` would restart services after the upgrade of a library, also a running peer. */
const unattended = 'export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1';
/** dpkg keeps an edited file of settings, and does not ask. */
const keepSettings = ['--force-confdef', '--force-confold'];

const command = `#!/bin/sh
export PATH="${nodeFolder}/bin:$PATH" SELFMAN_DATA="\${SELFMAN_DATA:-${dataFolder}}"
exec sh ${programFolder}/bin/selfman.js "$@"
`;

/** Fails instead of removing a package that is in the way. */
export function packagesScript(names: readonly string[]): string {
  const options = [
    `-o DPkg::Lock::Timeout=${aptLockSecondsMax}`,
    ...keepSettings.map((option) => `-o DPkg::Options::=${option}`),
    '--yes --fix-broken --no-remove --no-install-recommends',
  ].join(' ');

  return `
${unattended}
add() {
  apt-get install ${options} --simulate "$@" | awk '$1 == "Inst" && $3 ~ /^[(]/ { print $2 }' >> ${addedPackagesFile}
  apt-get install ${options} "$@"
}

mkdir -p ${installFolder} "$(dirname ${postgresSettings})"
echo 'create_main_cluster = false' > ${postgresSettings}
trap 'rm -f ${postgresSettings}' EXIT

# After a power loss apt needs this first. It then repairs what dpkg alone cannot.
[ -z "$(ls /var/lib/dpkg/updates)" ] || dpkg ${keepSettings.join(' ')} --configure --pending || true

# apt does not wait for the lock of its lists.
end=$(($(date +%s) + ${aptLockSecondsMax}))
until said=$(apt-get update 2>&1); do
  echo "$said"
  echo "$said" | grep -q 'Could not get lock'
  [ "$(date +%s)" -lt $end ]
  sleep 5
done
echo "$said"

# apt adds missing dependencies only if no package is named, and unpacks a torn package again only if it is named.
add || true
torn=$(dpkg-query --show --showformat '\${db:Status-Abbrev} \${binary:Package}\\n' | awk '$1 ~ /^i(H|.R)/ { print $2 }')
[ -z "$torn" ] || add --reinstall $torn

add ${names.join(' ')}`;
}

export function nodeScript({ url, sha256 }: NodeArchive): string {
  const limits = `--connect-timeout ${connectSecondsMax} --speed-limit 1 --speed-time ${stalledSecondsMax} --retry 2`;

  return `
mkdir -p ${installFolder}
curl --fail --silent --show-error --location --globoff ${limits} --output ${download} ${shellWord(url)} || {
  echo ${shellWord(`The machine cannot download ${url}. Name a mirror with --node-mirror.`)}
  exit 1
}
${unpack(sha256)}
${draft}/bin/node --version
${publish(nodeFolder, sha256)}`;
}

/** Reads the package from standard input. The machine gets the dependencies for its own platform from its registry. */
export function programScript(sha256: string): string {
  return `
cat > ${download}
${unpack(sha256)}

export PATH="${nodeFolder}/bin:$PATH" npm_config_cache=${draft}/.npm npm_config_update_notifier=false
cd ${draft}
npm pkg delete devDependencies scripts
npm install --ignore-scripts --no-audit --no-fund
rm -r .npm
node --eval 'require("lmdb")'
cd /

printf %s ${shellWord(command)} > ${commandFile}.draft
chmod 755 ${commandFile}.draft
sync ${commandFile}.draft
${publish(programFolder, sha256)}
mv ${commandFile}.draft ${commandFile}
sync --file-system ${installFolder} ${commandFile}`;
}

/** dpkg keeps a package that another one needs, and reports that as a failure. It does not wait for its lock. */
export const removePackagesScript = `
${unattended}
end=$(($(date +%s) + ${aptLockSecondsMax}))
until [ ! -s ${addedPackagesFile} ] || said=$(sort -u ${addedPackagesFile} | xargs dpkg --remove 2>&1); do
  echo "$said"
  if echo "$said" | grep -q 'dependency problems - not removing'; then break; fi
  echo "$said" | grep -q 'locked by another process'
  [ "$(date +%s)" -lt $end ]
  sleep 5
done

if grep -qs ${programFolder} ${commandFile}; then rm ${commandFile}; fi
rm -rf ${installFolder}`;

function unpack(sha256: string): string {
  return `
echo '${sha256}  ${download}' | sha256sum --check --status || {
  rm ${download}
  echo 'The archive does not have the SHA-256 ${sha256}. It was not installed.'
  exit 1
}
rm -rf ${draft}
mkdir ${draft}
tar --extract --gzip --touch --no-same-owner --no-same-permissions --strip-components 1 --file ${download} --directory ${draft}
chmod -R a+rX ${draft}
rm ${download}`;
}

/** The folder is trusted because its hash is there, so its files are synced first, and the old hash goes first. */
function publish(folder: string, sha256: string): string {
  return `
echo ${sha256} > ${draft}/${hashFileName}
rm -f ${folder}/${hashFileName}
sync --file-system ${draft}
rm -rf ${folder}
mv ${draft} ${folder}`;
}
