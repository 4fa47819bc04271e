# Usage: bootServer.sh ROOT. Runs as the first process of new namespaces, and becomes the systemd of that root folder.
# The settings of the kernel are read-only there, except those of the network namespace.

mount --bind "$1" "$1"
cd "$1"
mkdir -p .old .proc

mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
# A jail may mount /proc only if one without such covers exists.
mount -t proc proc .proc

mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run

mount -t tmpfs -o mode=755 tmpfs dev
mkdir dev/net dev/pts dev/shm
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev
mknod -m 666 dev/net/tun c 10 200
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx

pivot_root . .old
umount --lazy /.old
exec env -i container=selfman /usr/bin/setpriv --bounding-set -sys_module,-sys_time,-sys_rawio,-sys_boot,-syslog /sbin/init
