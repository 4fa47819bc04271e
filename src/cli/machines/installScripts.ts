/** The scripts that install and remove software on a machine. Each can be repeated after an interruption. */
import { shellWord } from '../../foundation/base/index.ts';
import {
  addedPackagesFile,
  aptLockSecondsMax,
  aptOptions,
  commandFile,
  dataFolder,
  downloadFile,
  draftFolder,
  installFolder,
  nodeFolder,
  programFolder,
  publishScript,
  refreshScript,
  removeJobScript,
  removeSettingsScript,
  repairScript,
  resumeDpkg,
  unattended,
  unpackScript,
  withoutPostgresServer,
} from '../../peer/server/index.ts';
import { defaultPostgres } from './debianPackages.ts';

/** PostgreSQL's own repository, and its key as Debian ships it. */
const pgdgFile = '/etc/apt/sources.list.d/selfman-pgdg.list';
const pgdgKey = '/usr/share/postgresql-common/pgdg/apt.postgresql.org.asc';

const command = `#!/bin/sh
export PATH="${nodeFolder}/bin:$PATH" SELFMAN_DATA="\${SELFMAN_DATA:-${dataFolder}}"
exec sh ${programFolder}/bin/selfman.js "$@"
`;

const installOptions = `${aptOptions} --fix-broken --no-remove`;

/** Defines `add`, which fails instead of removing a package that is in the way. */
const beforeInstallation = `
${unattended}
add() {
  apt-get install ${installOptions} --simulate "$@" | awk '$1 == "Inst" && $3 ~ /^[(]/ { print $2 }' >> ${addedPackagesFile}
  apt-get install ${installOptions} "$@"
}

mkdir -p ${installFolder}
${withoutPostgresServer}
${resumeDpkg}
${refreshScript()}
${repairScript('add')}`;

export function packagesScript(names: readonly string[]): string {
  // By its name, because apt removes a version that came as a dependency when the default changes.
  const version = `$(apt-cache depends ${defaultPostgres} | grep -oE 'postgresql-[0-9]+$' || echo ${defaultPostgres})`;

  return `${beforeInstallation}\nadd ${names.map((name) => (name === defaultPostgres ? version : name)).join(' ')}`;
}

/** `suite`: as in a line of `sources.list`, from the URL on. */
export function pgdgScript(suite: string, names: readonly string[]): string {
  return `
rm -f ${pgdgFile}
${beforeInstallation}
add postgresql-common

echo ${shellWord(`deb [signed-by=${pgdgKey}] ${suite}`)} > ${pgdgFile}
sh -ec ${shellWord(refreshScript())} || { rm ${pgdgFile}; exit 1; }
add ${names.join(' ')}`;
}

/**
 * Prints `available` if apt could install these packages, also with one more source. It keeps its lists in a temporary
 * folder, and so changes nothing. The key of that source comes with the installation, which verifies it.
 */
export function availabilityScript(names: readonly string[], suite?: string): string {
  const options =
    '-o Dir::State::Lists=$folder/lists -o Dir::Cache=$folder -o Dir::Etc::SourceList=$folder/sources.list';

  return `
folder=$(mktemp -d)
trap 'rm -r $folder' EXIT
chmod 755 $folder
mkdir -p $folder/lists/partial $folder/archives/partial

cat /etc/apt/sources.list > $folder/sources.list 2> /dev/null || true
${suite === undefined ? '' : `[ -e ${pgdgFile} ] || printf '\\n%s\\n' ${shellWord(`deb [trusted=yes] ${suite}`)} >> $folder/sources.list`}
apt-get update ${options} > /dev/null 2>&1 || true
if apt-get install ${options} --simulate --no-remove --no-install-recommends ${names.join(' ')} > /dev/null 2>&1; then echo available; fi`;
}

/** Reads the package from standard input. The machine gets the dependencies for its own platform from its registry. */
export function programScript(sha256: string): string {
  return `
cat > ${downloadFile}
${unpackScript(sha256)}

export PATH="${nodeFolder}/bin:$PATH" npm_config_cache=${draftFolder}/.npm npm_config_update_notifier=false
cd ${draftFolder}
npm pkg delete devDependencies scripts
npm install --ignore-scripts --no-audit --no-fund
rm -r .npm
node --eval 'require("lmdb")'
cd /

printf %s ${shellWord(command)} > ${commandFile}.draft
chmod 755 ${commandFile}.draft
sync ${commandFile}.draft
${publishScript(programFolder, sha256)}
mv ${commandFile}.draft ${commandFile}
sync --file-system ${installFolder} ${commandFile}`;
}

/** dpkg keeps a package that another one needs, and reports that as a failure. It does not wait for its lock. */
export const removePackagesScript = `
${unattended}
rm -f ${pgdgFile}
end=$(($(date +%s) + ${aptLockSecondsMax}))
until [ ! -s ${addedPackagesFile} ] || said=$(sort -u ${addedPackagesFile} | xargs dpkg --remove 2>&1); do
  echo "$said"
  if echo "$said" | grep -q 'dependency problems - not removing'; then break; fi
  echo "$said" | grep -q 'locked by another process'
  [ "$(date +%s)" -lt $end ]
  sleep 5
done

${removeJobScript}
${removeSettingsScript}
if grep -qs ${programFolder} ${commandFile}; then rm ${commandFile}; fi
rm -rf ${installFolder}`;
