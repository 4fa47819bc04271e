import { shellWord } from '../../../../foundation/base/index.ts';
import { sectorBytes } from '../../blocks/index.ts';
import { journalMebibytes, readAheadKibibytes, syncSeconds } from '../limits.ts';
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

const mountCommand =
  'mount --no-mtab -t ext4 -o noatime,nodev,nosuid,noinit_itable,errors=remount-ro "$device" "$point"';

/** Makes the file `$file` of the process `$pid` the loop device `$device`. */
const attachScript = `${unmountFunction}
trap '' HUP INT PIPE TERM
trap 'rm -f "$file"' EXIT
unmount "$point"

# A loop device that is detached while it is open ends with its last user, and the file ends with that.
device=$(nsenter --target "$pid" --mount losetup --find --show --direct-io=on --sector-size ${sectorBytes} "$file")
exec 4< "$device"
losetup --detach "$device"
rm "$file"`;

/**
 * Checks and mounts a device, prints an `ExitVerdict`, and ends with descriptor 3. `$seconds` is the time for a check of all
 * metadata, or 0.
 */
export const trialScript = `${attachScript}
trap 'unmount "$point"' EXIT
end() { echo "$1"; cat <&3; exit; }

code=0
e2fsck -p "$device" >&2 || code=$?
[ $code -lt 16 ]
[ $code -lt 4 ] || end unmountable
verdict=clean
[ $code = 0 ] || verdict=repairable

if [ $verdict = clean ] && [ "$seconds" != 0 ]; then
  timeout --foreground --signal KILL "$seconds" e2fsck -fn "$device" >&2 || code=$?
  case $code in 4 | 12) verdict=inconsistent ;; 124 | 137) verdict=unfinished ;; esac
fi

mkdir -m 0 "$point"
${mountCommand} || end unmountable
end $verdict`;

/**
 * Mounts a device at `$point`, and prints the name of its loop device. It syncs the file system until descriptor 3 ends,
 * and then unmounts it. With a `$label`, it first formats a device that lacks it. With an `$undo` file, `e2fsck` saves
 * there what it overwrites.
 */
export const mountScript = `${attachScript}

# The limits that the runner sets would outlast this use of the device.
cache=/sys/block/\${device##*/}/bdi
limit() { [ ! -e "$cache/$1" ] || echo "$2" > "$cache/$1"; }
ahead=$(cat "$cache/read_ahead_kb")
limit read_ahead_kb ${readAheadKibibytes}
trap 'unmount "$point"; limit read_ahead_kb "$ahead"; limit strict_limit 0; limit min_ratio 0; limit max_ratio 100' EXIT

# The label comes last, so an interrupted format is repeated.
if [ -n "$label" ] && [ "$(e2label "$device" 2> /dev/null)" != "$label" ]; then
  mke2fs -qF -t ext4 ${formatOptions.join(' ')} "$device" "$blocks" >&2
  e2label "$device" "$label" >&2
fi

if [ -n "$undo" ]; then
  e2fsck -p -E journal_only "$device" >&2 || [ $? -lt 4 ]
  e2fsck -fp -z "$undo" "$device" >&2 || [ $? -lt 4 ]
  sync "$undo"
else
  e2fsck -p "$device" >&2 || [ $? -lt 4 ]
fi

mkdir -m 0 "$point"
${mountCommand}
echo "\${device##*/}"

perl -e ${shellWord(syncUntilEnd)} "$point" ${syncSeconds} <&3`;
