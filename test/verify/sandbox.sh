# Usage: bash sandbox.sh COMMAND...
# Runs a command with processes, mounts, named network namespaces and temporary files of its own. All of them are
# removed when the command ends, or when this script gets SIGTERM. It needs root.

# The first process of the new namespaces. When it ends, the kernel removes all that is in them.
if [ $$ = 1 ]; then
  # Tests derive ports from their process id, so the ids go on from one that is unique on the machine.
  echo "$1" > /proc/sys/kernel/ns_last_pid
  shift

  for folder in /run/netns /run/selfman-volumes; do
    mkdir -p $folder && mount -t tmpfs -o mode=755 tmpfs $folder || exit
  done
  mount -t tmpfs -o mode=1777 tmpfs /dev/shm || exit

  trap : TERM
  "$@" &
  wait $!
  code=$?

  exec 2> /dev/null
  kill -KILL -1

  # A process that writes to a frozen disk cannot die.
  findmnt --list --noheadings --types ext4 --output TARGET | grep "^$TMPDIR/" | xargs -r -n 1 fsfreeze --unfreeze
  wait
  exit $code
fi

# The name is short, because the path of a socket has at most 107 bytes.
TMPDIR=$(mktemp --directory --tmpdir tXXXX) || exit
export TMPDIR
chmod 1777 "$TMPDIR"

trap : TERM
unshare --pid --ipc --mount-proc --kill-child bash "$0" $$ "$@" &
sandbox=$!
wait $sandbox
code=$?

# The first process ignores signals until it has set its trap.
while kill -0 $sandbox 2> /dev/null; do
  pkill -TERM --parent $sandbox
  sleep 0.1
done

# Cgroups belong to no namespace, so tests list the ones that they make.
xargs --arg-file "$TMPDIR/cgroups" --no-run-if-empty rmdir 2> /dev/null
rm -rf --one-file-system "$TMPDIR"
exit $code
