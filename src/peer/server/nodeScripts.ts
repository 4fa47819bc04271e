/** The scripts that install Node, and replace it. Each can be repeated after an interruption. */
import { shellWord } from '../../foundation/base/index.ts';
import type { NodeArchive } from '../../management/httpApi/index.ts';
import {
  hashFileName,
  installFolder,
  mirrorMarkFile,
  nextNodeFolder,
  nodeFolder,
  previousNodeFolder,
} from './layout.ts';
import { connectSecondsMax, nodeRestartsMax, nodeTrialSecondsMax, stalledSecondsMax } from './limits.ts';
import { officialMirror } from './nodeRelease.ts';

export const draftFolder = `${installFolder}/draft`;
export const downloadFile = `${installFolder}/archive.tar.gz`;

export const curlCommand = `curl --fail --silent --show-error --location --globoff --connect-timeout ${connectSecondsMax} --speed-limit 1 --speed-time ${stalledSecondsMax} --retry 2`;

/** Downloads and verifies a release, and unpacks it as `folder`. */
export function nodeScript({ url, sha256 }: NodeArchive, folder = nodeFolder): string {
  const noteSource = `${url.startsWith(`${officialMirror}/`) ? 'rm -f' : 'touch'} ${mirrorMarkFile}`;

  return `
mkdir -p ${installFolder}
if grep -qsx ${sha256} ${folder}/${hashFileName} ${nodeFolder}/${hashFileName}; then ${noteSource}; exit; fi

${curlCommand} --output ${downloadFile} ${shellWord(url)} || {
  echo ${shellWord(`The machine cannot download ${url.replace(/\/\/[^/]*@/, '//')}. Name a mirror with --node-mirror.`)}
  exit 1
}
${unpackScript(sha256)}
${draftFolder}/bin/node --version || { echo 'That Node does not start on this machine. It was not installed.'; exit 1; }
${noteSource}
${publishScript(folder, sha256)}`;
}

export function unpackScript(sha256: string): string {
  return `
echo '${sha256}  ${downloadFile}' | sha256sum --check --status || {
  rm ${downloadFile}
  echo 'The archive does not have the SHA-256 ${sha256}. It was not installed.'
  exit 1
}
rm -rf ${draftFolder}
mkdir ${draftFolder}
tar --extract --gzip --touch --no-same-owner --no-same-permissions --strip-components 1 --file ${downloadFile} --directory ${draftFolder}
chmod -R a+rX ${draftFolder}
rm ${downloadFile}`;
}

/** The folder is trusted because its hash is there, so its files are synced first, and the old hash goes first. */
export function publishScript(folder: string, sha256: string): string {
  return `
echo ${sha256} > ${draftFolder}/${hashFileName}
rm -f ${folder}/${hashFileName}
sync --file-system ${draftFolder}
rm -rf ${folder}
mv ${draftFolder} ${folder}`;
}

/**
 * Restarts a peer on the next Node, and takes that back unless the peer writes `keep` to `verdictFile` in time. It needs
 * no Node itself, and runs again after a reboot. It calls the shell function `report` with its outcome.
 */
export function nodeTrialScript(peerUnit: string, verdictFile: string): string {
  const unit = shellWord(peerUnit);

  return `
if [ -e ${nextNodeFolder}/${hashFileName} ]; then
  systemctl stop ${unit}
  if [ -d ${nodeFolder} ]; then rm -rf ${previousNodeFolder}; mv ${nodeFolder} ${previousNodeFolder}; fi
  mv ${nextNodeFolder} ${nodeFolder}
fi
report done
systemctl reset-failed ${unit} || true
systemctl start ${unit} || true

waited=0
until [ -s ${verdictFile} ]; do
  restarts=$(systemctl show --value --property NRestarts ${unit})
  case $(systemctl is-active ${unit}) in failed | inactive) restarts=${nodeRestartsMax} ;; esac
  [ "$restarts" -lt ${nodeRestartsMax} ] || { reason='its peer does not start with it'; break; }
  [ $waited -lt ${nodeTrialSecondsMax} ] || { reason='its peer has not become healthy in time'; break; }

  sleep 1
  waited=$((waited + 1))
done

if grep -qsx keep ${verdictFile}; then rm -rf ${previousNodeFolder}; exit; fi

echo "The new Node was taken back, because \${reason:-its turn has failed}"
report failed
systemctl stop ${unit}
if [ -d ${previousNodeFolder} ]; then rm -rf ${nodeFolder}; mv ${previousNodeFolder} ${nodeFolder}; fi
sync
systemctl start ${unit}`;
}
