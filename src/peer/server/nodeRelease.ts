import { failure, type Result, success } from '../../foundation/base/index.ts';
import type { NodeArchive, NodeSource } from '../../management/httpApi/index.ts';
import { mirrorLengthMax } from './limits.ts';

export const officialMirror = 'https://nodejs.org/dist';

/** The release that machines get, with the lines of its SHASUMS256.txt. */
export const pinnedChecksums = `
445cbe20f8dd106dabd470c81bcb0f7758684dac81dc2b68dffcb8af6de927b5  node-v26.15.1-linux-arm64.tar.gz
1866b4e5a0116e006cdffd40c32980429760613406df18fa5e8900efd0a662cd  node-v26.15.1-linux-x64.tar.gz
`;

/** As `engines` in package.json. */
const oldestVersion = '26.0.0';

const platforms = new Map([
  ['x86_64', 'linux-x64'],
  ['aarch64', 'linux-arm64'],
]);

/** Returns the archive for an architecture, as `uname -m` prints it. The failure is a sentence. */
export function nodeArchive({ mirror, checksums }: NodeSource, architecture: string): Result<NodeArchive, string> {
  const platform = platforms.get(architecture);
  if (platform === undefined) return failure(`Its architecture is ${architecture}. Use a machine with amd64 or arm64.`);

  const pattern = new RegExp(`^([\\da-f]{64}) +(node-v(\\d+\\.\\d+\\.\\d+)-${platform}\\.tar\\.gz)\\r?$`, 'm');
  const [, sha256, file, version] = pattern.exec(checksums) ?? [];
  if (sha256 === undefined || version === undefined)
    return failure(`--node-checksums has no line for ${platform}.tar.gz. Give the SHASUMS256.txt of a release.`);

  if (isEarlier(version, oldestVersion))
    return failure(`--node-checksums is for Node ${version}. Use ${oldestVersion} or later.`);

  return success({ version, url: `${mirror.replace(/\/$/, '')}/v${version}/${file}`, sha256 });
}

/** Returns the address of the checksums of the latest release with the same major version. */
export function latestChecksumsUrl(version: string): string {
  return `${officialMirror}/latest-v${Number.parseInt(version, 10)}.x/SHASUMS256.txt`;
}

export function isEarlier(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}

export function isMirror(url: string): boolean {
  return url.length <= mirrorLengthMax && /^https?:\/\/\S+$/.test(url) && URL.canParse(url);
}
