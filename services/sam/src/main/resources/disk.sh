#!/bin/sh
# Probes a block device for the supervisor. It is a process of its own, because a read that waits for a disk cannot be
# killed, and would keep the node's process from exiting. $1 is a lock file for this device.
# A request on standard input has three lines: "idle" or "held", the device, and a mounted directory or nothing.
# The response is one line:
#   readable [FREE-BLOCKS BLOCKS BLOCK-BYTES FREE-INODES INODES]
#   in-use, absent, unreadable REASON, or unknown REASON
export LC_ALL=C

is_in_use() {
    [ "$(perl -MFcntl -e 'print 0 + $! unless sysopen(my $device, $ARGV[0], O_RDONLY | O_EXCL)' "$device")" = 16 ] # EBUSY
}

# For a minute after a failure of the singleton, this repeats what unit.sh has recorded.
print_space() {
    if [ -n "$directory" ]; then
        stat --file-system --format='%a %b %S %d %c' "$directory"
    elif [ -e "$lock.space" ]; then
        find "$lock.space" -mmin -1 -exec cat {} ';' -o -delete
    fi
}

probe() {
    if [ ! -b "$device" ]; then
        echo absent
    elif [ "$role" = idle ] && is_in_use; then
        echo in-use
    else
        output=$(dd if="$device" of=/dev/null bs=4096 count=1 iflag=direct status=noxfer 2>&1)
        status=$?
        output=${output%%"
"*}
        case $status:$output in
            '0:1+0 '*) echo "readable $(print_space)" ;;
            0:*) echo 'unreadable the device is empty' ;;
            1:*'not permitted' | 1:*'Permission denied') echo 'unknown the node may not open the device' ;;
            1:*) echo "unreadable ${output##*: }" ;;
            *) echo "unknown dd exited with status $status" ;;
        esac
    fi
}

lock=$1
exec 9> "$lock"
while read -r role && IFS= read -r device && IFS= read -r directory; do
    # A blocked read of an earlier supervisor keeps the lock, so that restarts of the node add no further ones.
    if [ -n "${is_locked:-}" ] || flock --wait 2 9; then
        is_locked=yes
        probe < /dev/null
    else
        echo 'unreadable an earlier read is still blocked'
    fi
done
