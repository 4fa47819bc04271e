/** The files and ports of a machine that `machine add` has set up. */

export const installFolder = '/opt/selfman';
export const nodeFolder = `${installFolder}/node`;
/** During a change of Node: the release that is to run next, and the one to return to. */
export const nextNodeFolder = `${nodeFolder}.next`;
export const previousNodeFolder = `${nodeFolder}.previous`;
/** It exists if Node came from a mirror. The machine then asks nodejs.org for nothing. */
export const mirrorMarkFile = `${installFolder}/node-mirror`;
export const programFolder = `${installFolder}/program`;
/** In each of those two folders: the SHA-256 of the archive from which it was made. */
export const hashFileName = '.sha256';
/** The Debian packages that were not there before, one on each line. */
export const addedPackagesFile = `${installFolder}/debian-packages`;
export const commandFile = '/usr/local/bin/selfman';
export const dataFolder = '/var/lib/selfman';

/** The output of the last step. */
export const logFile = '/var/log/selfman-machine.log';
/** The same for the maintenance loop, and the folder with its script and its outcome. */
export const jobLogFile = '/var/log/selfman-maintenance.log';
export const jobFolder = '/var/lib/selfman-maintenance';
/** Locked during each step. */
export const lockFile = '/run/selfman-machine.lock';

export const peerPort = 7401;
export const ingressPorts: readonly number[] = [80, 443];
/** All ports at which the peer listens, with those for Redis clients and for commands. */
export const usedPorts: readonly number[] = [...ingressPorts, 6401, peerPort, 8401];
