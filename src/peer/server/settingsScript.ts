/** The files that keep the distribution from working against a peer. */

const needrestartFile = '/etc/needrestart/conf.d/selfman.conf';
const profileFile = '/etc/apparmor.d/selfman';
/** systemd applies this folder to all units whose names begin like it. */
const dropInFolder = '/etc/systemd/system/selfman-.service.d';
const dropInFile = `${dropInFolder}/machine.conf`;

/** Ubuntu restarts services after the update of a library, on all machines in the same hour and without a drain. */
const needrestartSettings = `# Selfman restarts its peers in turn: see selfman machine list.
$nrconf{override_rc}{qr(^selfman-.*\\.service$)} = 0;`;

/**
 * It forbids nothing, and all programs inherit it. Otherwise Ubuntu denies user namespaces to jails, takes the
 * capabilities from the children of `bwrap`, and applies the profiles of the host to programs in containers by their path.
 */
export const appArmorProfile = `abi <abi/4.0>,

profile selfman flags=(attach_disconnected,mediate_deleted) {
  file,
  capability,
  userns,
  network,
  unix,
  mount,
  umount,
  pivot_root,
  ptrace,
  signal,
  dbus,
  mqueue,
  io_uring,
}`;

const vpnUnits = ['tailscaled', 'zerotier-one', 'netbird', 'nebula', 'wg-quick@wg0'].map((name) => `${name}.service`);

/** The last line of the drop-in. A change of the script needs another number. */
const mark = '# Version 1';

/** Succeeds if a machine has the settings of this version. */
export const hasSettingsCommand = `grep -qsx '${mark}' ${dropInFile}`;

/** A running peer gets the profile and the order at its next start. */
export const settingsScript = `
mkdir -p "$(dirname ${needrestartFile})" ${dropInFolder}
cat > ${needrestartFile} <<'END'
${needrestartSettings}
END

# apt would remove a version of PostgreSQL that came as a dependency, because it has no server of Debian's kind.
if command -v apt-mark > /dev/null; then
  versions=$(apt-mark showauto | grep -E '^postgresql-[0-9]+$' || true)
  [ -z "$versions" ] || apt-mark manual $versions
fi

profile=
if grep -qsE '^ID(_LIKE)?=.*ubuntu' /etc/os-release && [ -e /etc/apparmor.d/abi/4.0 ] && [ -d /sys/kernel/security/apparmor ]; then
  cat > ${profileFile} <<'END'
${appArmorProfile}
END
  if apparmor_parser --replace ${profileFile}; then profile='AppArmorProfile=-selfman'; else rm ${profileFile}; fi
fi

# A VPN must stop after the peer, which hands over its work through it.
tunnels=$(ls /etc/wireguard 2> /dev/null | sed -n 's/^\\([[:alnum:]_.-]*\\)[.]conf$/wg-quick@\\1.service/p' | tr '\\n' ' ')
cat > ${dropInFile}.draft <<END
[Unit]
After=apparmor.service ${vpnUnits.join(' ')} $tunnels

[Service]
$profile
${mark}
END
sync ${needrestartFile} ${dropInFile}.draft
mv ${dropInFile}.draft ${dropInFile}
systemctl daemon-reload`;

export const removeSettingsScript = `
[ ! -e ${profileFile} ] || apparmor_parser --remove ${profileFile} || true
rm -f ${needrestartFile} ${profileFile} ${dropInFile}
rmdir ${dropInFolder} 2> /dev/null || true`;
