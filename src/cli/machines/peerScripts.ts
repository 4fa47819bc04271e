/** The scripts that start and stop the peer of a machine. */
import { formatAddress, shellWord, splitAddress } from '../../foundation/base/index.ts';
import { connectSecondsMax, dataFolder, ingressPorts, logFile, peerPort } from '../../peer/server/index.ts';
import { unitFolder, unitNameOf } from '../setup/unitFile.ts';
import { startSecondsMax } from './limits.ts';

/** A peer, and an address of its machine. */
export interface PeerPlace {
  readonly name: string;
  readonly address: string;
  readonly hasIpv6: boolean;
  /** Its public address behind NAT, and whether other peers reach it there. */
  readonly outerAddress: string | undefined;
  readonly announcesOuter: boolean;
}

export function createScript(peer: PeerPlace): string {
  const listen = formatAddress({ host: peer.address, port: peerPort });

  return firstStart(peer, peer.announcesOuter ? 'start --new' : `start --new --listen ${shellWord(listen)}`);
}

/** Reads the invitation from standard input, because all users can list the arguments of a process. */
export function joinScript(peer: PeerPlace): string {
  return firstStart(peer, 'join');
}

/** Starts the peer of a folder. An existing unit keeps its options. */
export function startScript(peer: PeerPlace): string {
  const unit = shellWord(unitNameOf(peer.name));

  return `
[ -e ${unitFolder}/${unit} ] || ${installUnit(peer)}
systemctl daemon-reload
systemctl enable --now ${unit}
${untilServing(peer)}`;
}

export function uninstallScript(name: string): string {
  return `[ ! -e ${unitFolder}/${shellWord(unitNameOf(name))} ] || selfman service --data ${dataFolder} --uninstall`;
}

/** The folder may be a mount point, or a link to one. */
export const deleteDataScript = `
[ ! -d ${dataFolder} ] || find ${dataFolder}/ -xdev -mindepth 1 -delete
rmdir ${dataFolder} 2> /dev/null || true`;

/** Prints the certificate of the system, and the line with which a new admin logs in. */
export function loginScript(user: string): string {
  return `
selfman ca --data ${dataFolder}
selfman user add ${shellWord(user)} --role admin --data ${dataFolder}`;
}

/** Prints `open` if the machine can connect to one of these addresses. */
export function probeScript(addresses: readonly string[]): string {
  const probes = addresses.map(splitAddress).map(({ host, port }) => {
    const connect = `timeout ${connectSecondsMax} bash -c ': < "/dev/tcp/$0/$1"' ${shellWord(host)} ${port}`;
    return `if ${connect}; then echo open; exit; fi`;
  });

  return probes.join('\n');
}

/** A unit needs the folder of a peer, so the peer runs once without one. */
function firstStart(peer: PeerPlace, command: string): string {
  return `
exec 3<&0
selfman ${command} --name ${shellWord(peer.name)} --data ${dataFolder} ${ingressOption(peer)} ${natOptions(peer)} <&3 &
end=$(($(date +%s) + ${startSecondsMax}))
until grep -q ' is ready: ' ${logFile}; do
  kill -0 $! 2> /dev/null
  [ "$(date +%s)" -lt $end ] || { kill $!; echo 'The peer was not ready after ${startSecondsMax} s.'; exit 1; }
  sleep 1
done
kill $!
wait

${installUnit(peer)}
${untilServing(peer)}`;
}

function installUnit(peer: PeerPlace): string {
  return `selfman service --data ${dataFolder} --install -- ${ingressOption(peer)}`;
}

function untilServing({ name }: PeerPlace): string {
  return `
end=$(($(date +%s) + ${startSecondsMax}))
until selfman user list --data ${dataFolder} > /dev/null 2>&1; do
  [ "$(date +%s)" -lt $end ] || { journalctl --unit ${shellWord(unitNameOf(name))} --lines 50 --output cat; exit 1; }
  sleep 1
done`;
}

/** The folder remembers them. */
function natOptions({ outerAddress, announcesOuter }: PeerPlace): string {
  if (outerAddress === undefined) return '';

  const announcement = announcesOuter ? ` --listen 0.0.0.0:${peerPort} --advertise ${outerAddress}:${peerPort}` : '';
  return `--public-address ${outerAddress}${announcement}`;
}

/** A listener for IPv6 accepts IPv4 too, but fails on a machine without IPv6. */
function ingressOption({ hasIpv6 }: PeerPlace): string {
  const host = hasIpv6 ? '::' : '0.0.0.0';

  return `--ingress ${shellWord(ingressPorts.map((port) => formatAddress({ host, port })).join())}`;
}
