#!/bin/sh
# Functions that find and end the uses of a mount. parts.sh calls them with "record", "unit" and the mount point "where".
# The node has its own mount namespace, so the host's mounts are those of process 1.
# shellcheck disable=SC2154,SC2034 # the caller sets the variables above, and reads "is_unrecorded"

# Sets "device" to the number of the file system at the mount point, or to an empty string if nothing is mounted there.
# Records a block device, because its file system can outlive the mount point: after a lazy unmount, in a bind mount, or
# in another mount namespace. A device that the host had mounted before, as for a bind mount, is not the application's.
read_mount() {
    device='' earlier=' '
    escaped=$(printf '%s\n' "$where" | sed -e 's/\\/\\134/g' -e 's/ /\\040/g' -e 's/\t/\\011/g')
    while read -r _ _ number _ point fields; do
        if [ "$point" = "$escaped" ]; then
            device=$number
            fields=${fields#* - * }
            case $earlier:$fields in
                *" $number "*:*) ;;
                *:/dev/*) add_line "$unit $number ${fields%% *}" "$record.devices" || is_unrecorded=yes ;;
            esac
        fi
        earlier="$earlier$number "
    done < /proc/1/mountinfo
}

add_line() {
    grep -qsxF -- "$1" "$2" || printf '%s\n' "$1" >> "$2"
}

# each_device COMMAND...: runs the command for each recorded device of the unit, with "number" and "source" set.
# Succeeds if it succeeds for any.
each_device() {
    [ -e "$record.devices" ] || return 1
    any=1
    while read -r owner number source; do
        if [ "$owner" = "$unit" ] && "$@" < /dev/null; then
            any=0
        fi
    done < "$record.devices"
    return $any
}

# Prints the mountinfo file of each process whose namespace has the device mounted.
namespaces_with_device() {
    grep -ls "^[0-9]* [0-9]* $number .* - [^ ]* $source " /proc/[0-9]*/mountinfo
}

# Prints a path below /proc/PID for each use of a file on the device. A stalled network file system can block stat.
files_on_device() {
    major=${number%:*} minor=${number#*:}
    # Btrfs has no fixed device number.
    [ "$major" != 0 ] || return 0
    grep -lsF " $(printf '%02x:%02x' "$major" "$minor") " /proc/[0-9]*/maps
    printf '%s\n' /proc/[0-9]*/cwd /proc/[0-9]*/root /proc/[0-9]*/fd/* |
        timeout --foreground --signal=KILL 1 xargs stat --dereference --format='%d %n' 2> /dev/null |
        sed -n "s/^$((major << 8 | minor & 255 | minor >> 8 << 20)) //p"
}

# The kernel denies an exclusive open for as long as a file system uses the device, whatever keeps it alive.
is_device_in_use() {
    error=$(perl -MFcntl -e 'print sysopen(my $device, $ARGV[0], O_RDONLY | O_EXCL) ? 0 : 0 + $!' "$source" 2> /dev/null)
    case $?:$error in
        0:0) ;;
        0:16) return 0 ;; # EBUSY
        # The device is gone or cannot be opened, or the host has no perl.
        0:* | 127:) ! has_superblock && [ -z "$(files_on_device)" ] || return 0 ;;
        *) return 0 ;;
    esac
    [ -n "$(namespaces_with_device)" ]
}

# ext4, XFS and Btrfs name their devices in sysfs until the file system has been shut down.
has_superblock() {
    kernel_name=$(readlink "/sys/dev/block/$number") || kernel_name=$source
    for entry in /sys/fs/*/"${kernel_name##*/}" /sys/fs/btrfs/*/devices/"${kernel_name##*/}"; do
        [ ! -e "$entry" ] || return 0
    done
    return 1
}

is_unmounted() {
    # systemd has no mount point for a unit whose file has been deleted.
    [ -n "$where" ] || where=$(systemd-escape --unescape --path "${unit%.mount}") || return
    read_mount && [ -z "$device" ] && ! each_device is_device_in_use
}

# Prints the id of each process that has a file, directory or socket below the mount point. It reads only /proc, so a
# stalled disk does not block it.
users_of_mount_point() {
    sockets=$(grep -F " $where/" /proc/net/unix | sed -E 's/^([^ ]+ +){6}([0-9]+) .*/socket:[\2]/')
    {
        find /proc/[0-9]*/cwd /proc/[0-9]*/root /proc/[0-9]*/fd -maxdepth 1 -type l -printf '%h/ %l/\n' |
            grep -F -e " $where/" -e "${sockets:- $where/}"
        grep -lsF " $where/" /proc/[0-9]*/maps
    } 2> /dev/null | process_ids | while read -r user; do
        # In a container, the same path can be on another file system.
        ! grep -qs "^[0-9]* [0-9]* $device " "/proc/$user/mountinfo" || echo "$user"
    done
}

users_of_device() {
    files_on_device | process_ids
    # Unmounting does not reach a private copy of the mount, which lasts until the last process of its namespace exits.
    grep -q "^[0-9]* [0-9]* $number " /proc/1/mountinfo /proc/self/mountinfo || namespaces_with_device | process_ids
}

process_ids() {
    sed -n 's|^/proc/\([0-9]*\)/.*|\1|p' | sort -u
}

# signal_users SIGNAL: signals the processes that keep the mount or its device busy, except systemd and the node.
signal_users() {
    node=$(systemctl show --value --property=MainPID corosync.service)
    for user in $({
        [ -z "$device" ] || users_of_mount_point
        each_device users_of_device
    } | sort -u); do
        if [ "$user" != 1 ] && [ "$user" != "$node" ] && read -r name 2> /dev/null < "/proc/$user/comm"; then
            user_unit=$(sed -n '$s|.*/||p' "/proc/$user/cgroup" 2> /dev/null)
            kill -s "$1" "$user" 2> /dev/null
            add_line "$name${user_unit:+ in $user_unit}" "$record.users"
            # In the background, because the journal may be waiting for a disk.
            logger --tag carousel --priority daemon.warning \
                "Sent SIG$1 to process $user ($name), which keeps $where busy." > /dev/null 2>&1 9>&- &
        fi
    done
}

# Unmounts lazily, if the device's number then still shows the remaining users. systemd runs the command on the host.
detach_mount() {
    [ -n "$device" ] && [ "${device%:*}" != 0 ] && grep -qsF -- "$unit $device " "$record.devices" || return 0
    systemd-run --quiet --collect --property=DefaultDependencies=no --setenv="WHERE=$where" \
        umount --lazy --no-canonicalize "\${WHERE}"
}

# Unmounts the host's other mounts of the device, such as bind mounts.
stop_mounts_of_device() {
    findmnt --task 1 --noheadings --list --output TARGET --source "$source" | while IFS= read -r target; do
        [ "$target" = "$where" ] || systemctl stop --no-block -- "$target"
    done
}
