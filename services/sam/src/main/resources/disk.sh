#!/bin/sh
# Probes a block device for the supervisor. It is a process of its own, because a read that waits for a disk cannot be
# killed, and would keep the node's process from exiting. $1 is a lock file for this device.
# A request on standard input has three lines: "idle", "held" or "volume", the device, and a mounted directory or nothing.
# The response is one line, with the exit status of the function "probe" and its output.
export LC_ALL=C
UNKNOWN=1 ABSENT=2 IN_USE=3 UNREADABLE=4 SHUT_DOWN=5 INACTIVE_VOLUME=6
# Overrides the settings of lvm.conf that change a report's text, and have no option that turns them off. Its choice of
# devices still applies, because it also applies to the volume's activation.
PLAIN_REPORT='report { prefixes=0 columns_as_rows=0 compact_output=0 compact_output_cols="" buffered=1 }'
PLAIN_LOG='log { report_command_log=0 prefix="" command_names=0 silent=0 level=0 }'

# Prints the free blocks, the blocks, their size, the free inodes and the inodes. For a minute after a failure of the
# singleton, this repeats what unit.sh has recorded.
probe_file_system() {
    if [ -n "$directory" ]; then
        # This reads an extended attribute. That fails after a shutdown of ext4 or XFS, and works while they are frozen.
        case $(stat --format=%C "$directory" 2>&1) in *'Input/output error'*) return $SHUT_DOWN ;; esac
        stat --file-system --format='%a %b %S %d %c' "$directory"
    elif [ -e "$lock.space" ]; then
        find "$lock.space" -mmin -1 -exec cat {} ';' -o -delete
    fi
    return 0
}

# Prints the size of each disk of an inactive logical volume, or 0 if it is unreadable, the size that LVM expects, and its
# name. LVM lists them twice a minute, outside the node's sandbox.
probe_volume() {
    if [ -z "$(find "$lock.volume" -mmin -0.5)" ] && true > "$lock.volume.new"; then
        systemd-run --quiet --collect --service-type=oneshot --property=DefaultDependencies=no \
            --property=LogLevelMax=warning --property=StandardError=null --property=StandardOutput="file:$lock.volume.new" \
            pvs --readonly --config="$PLAIN_REPORT $PLAIN_LOG" --reportformat=basic --separator=' ' --noheadings \
            --nosuffix --units=b --sort=pv_name --options=dev_size,pv_size,pv_name \
            --select="lv_path=$device || lv_dm_path=$device" && mv -f "$lock.volume.new" "$lock.volume"
    fi
    [ -n "$(find "$lock.volume" -mmin -2)" ] || { echo 'the command pvs has failed' && return $UNKNOWN; }
    while read -r size expected name; do
        case $size$expected in *[!0-9]*) continue ;; esac # log/file can name the standard output
        dd if="$name" of=/dev/null bs=4096 count=1 iflag=direct || size=0 name=- # LVM may call it "unknown device"
        printf '%s ' "$size" "$expected" "$name"
    done < "$lock.volume"
    return $INACTIVE_VOLUME
}

probe() {
    if [ ! -b "$device" ]; then
        [ "$role" = volume ] && command -v pvs > /dev/null || return $ABSENT
        probe_volume
        return
    fi
    # shellcheck disable=SC2016 # Perl's variables
    open='print 0 + $! unless sysopen(my $device, $ARGV[0], O_RDONLY | O_EXCL)'
    [ "$role" = held ] || [ "$(perl -MFcntl -e "$open" "$device")" != 16 ] || return $IN_USE # EBUSY
    output=$(dd if="$device" of="$lock.block" bs=4096 count=1 iflag=direct conv=notrunc status=noxfer 2>&1)
    status=$?
    output=${output%%"
"*}
    case $status:$output in
        '0:1+0 '*) probe_file_system ;;
        0:*) echo 'the device is empty' && return $UNREADABLE ;;
        1:*'not permitted' | 1:*'Permission denied' | 1:*"$lock.block"*) echo "$output" && return $UNKNOWN ;;
        1:*) echo "${output##*: }" && return $UNREADABLE ;;
        *) echo "dd exited with status $status" && return $UNKNOWN ;;
    esac
}

lock=$1
exec 9> "$lock"
while read -r role && IFS= read -r device && IFS= read -r directory; do
    # A blocked read of an earlier supervisor keeps the lock, so that restarts of the node add no further ones.
    if [ -n "${is_locked:-}" ] || flock --wait 2 9; then
        is_locked=yes detail=$(probe < /dev/null)
        echo "$? $detail"
    else
        echo "$UNREADABLE an earlier read is still blocked"
    fi
done
