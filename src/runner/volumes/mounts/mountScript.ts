import { shellWord } from '../../../base/index.ts';
import { sectorBytes } from '../../blocks/index.ts';
import { journalMebibytes, syncSeconds } from '../limits.ts';
import { syncUntilEnd } from './systemCalls.ts';

/** All are named, so that a peer with an older kernel or e2fsprogs can take over. */
const features = [
  ...['none', 'has_journal', 'ext_attr', 'resize_inode', 'dir_index', 'filetype', 'extent', '64bit', 'flex_bg'],
  ...['sparse_super', 'large_file', 'huge_file', 'dir_nlink', 'extra_isize', 'metadata_csum'],
];

/** The device has zeros after its discard, so no table is written before its use. Large groups keep the rest together. */
const formatOptions = [
  `-b ${sectorBytes} -I 256 -i 16384 -m 0 -G 4096 -J size=${journalMebibytes}`,
  `-O ${features.join()} -E discard,lazy_itable_init=1,lazy_journal_init=1`,
];

/** Other mount namespaces have copies of the mount. Removing its folder ends those too. */
export const unmountFunction = `unmount() {
  umount --lazy --no-mtab --no-canonicalize "$1" 2> /dev/null || true
  rmdir "$1" 2> /dev/null || true
}`;

/**
 * Mounts the device `$file` of the process `$pid` at `$point`, and prints the name of its loop device. It syncs the file
 * system until descriptor 3 ends, and then unmounts it. With a `$label`, it first formats a device that lacks it.
 */
export const mountScript = `${unmountFunction}
trap '' HUP INT PIPE TERM
trap 'rm -f "$file"' EXIT
unmount "$point"

# A loop device that is detached while it is open ends with its last user, and the file ends with that.
device=$(nsenter --target "$pid" --mount losetup --find --show --direct-io=on --sector-size ${sectorBytes} "$file")
exec 4< "$device"
losetup --detach "$device"
rm "$file"

# The limits that the runner sets would outlast this use of the device.
cache=/sys/block/\${device##*/}/bdi
limit() { [ ! -e "$cache/$1" ] || echo "$2" > "$cache/$1"; }
trap 'unmount "$point"; limit strict_limit 0; limit min_ratio 0; limit max_ratio 100' EXIT

# The label comes last, so an interrupted format is repeated.
if [ -n "$label" ] && [ "$(e2label "$device" 2> /dev/null)" != "$label" ]; then
  mke2fs -qF -t ext4 ${formatOptions.join(' ')} "$device" "$blocks" >&2
  e2label "$device" "$label" >&2
fi

e2fsck -p "$device" >&2 || [ $? -lt 4 ]

mkdir -m 0 "$point"
mount --no-mtab -t ext4 -o noatime,nodev,nosuid,noinit_itable,errors=remount-ro "$device" "$point"
echo "\${device##*/}"

perl -e ${shellWord(syncUntilEnd)} "$point" ${syncSeconds} <&3`;
