# Runs once in the root of each image of the guest, before its first boot.

echo a > /etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 a\n::1 localhost\n' > /etc/hosts
echo 'nameserver 127.0.0.1' > /etc/resolv.conf

# Without udev, systemd would wait for the device of a disk in fstab. The second disk has the public key of the test.
cat > /etc/systemd/system/guest.service <<'END'
[Unit]
Description=The network, the devices and the second disk of the guest
Before=network-online.target ssh.service
Wants=network-online.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=sh -ec 'ip address add 10.0.2.15/24 dev vec0; ip link set vec0 up; mount -o ro /dev/ubdb /mnt; modprobe -qa tun overlay fuse || true; chmod 666 /dev/net/tun'

[Install]
WantedBy=multi-user.target
END
printf 'AuthorizedKeysFile /mnt/key.pub\nStrictModes no\n' > /etc/ssh/sshd_config.d/guest.conf

systemctl enable guest.service
systemctl mask apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer e2scrub_reap.service fstrim.timer
systemctl mask getty.target systemd-logind.service systemd-timesyncd.service
