#!/bin/sh
# Reserves the disks of a singleton, by the rules in docs/protocol/reservations.md. systemd runs this script as a
# service, because the node's sandbox forbids these SCSI commands.
#   reservation.sh hold RECORD TOKEN DISK...   reserves the disks and watches them. SIGTERM gives them up
#   reservation.sh check RECORD TOKEN DISK...  succeeds if the disks reject this host's writes while the instance with
#                                              this token runs on another host, and otherwise prints why not
# These files are next to the record, which parts.sh describes:
#   NAME.reserved    exists while the parts may use the disks. It has the number of the latest confirmation, and a line
#                    "DISK ABORTS PERSISTS" for each disk. ABORTS and PERSISTS are yes or no
#   NAME.unreserved  why the latest instance could not reserve the disks, or has lost them
#   NAME.earlier     from the supervisor: the token, and the state of all earlier owners (see EarlierOwners.java)
#   NAME.excluded    the last key under which this host has excluded all earlier owners
#   NAME.unenforced  the latest check has shown that a disk accepts writes which it must reject
#   NAME.unused      the paths that this script has disabled in multipathd, because they are not registered
set -u
export LC_ALL=C
# shellcheck source=services/sam/src/main/resources/scsi.sh
. "${0%/*}/.scsi.sh"

# Tokens are below 2^62. The next bit tells these keys from the short ones of other software.
KEY_BASE=$((1 << 62))
WATCH_SECONDS=3
# The paths are tested in every pass with a change of the devices, and otherwise once in this many passes.
PATH_TEST_PASSES=10

pause() {
    sleep "$1" &
    wait $!
}

# Registrations stay after a failure. This host may have become the holder, and a disk without one accepts any write.
fail() {
    reason="/dev/$disk $1"
    echo "$reason"
    [ "$action" = hold ] || exit 1
    echo "$reason" > "$record.unreserved"
    rm -f "$record.reserved"
    while :; do pause 3600; done
}

fail_command() {
    ! is_unsupported || fail "does not support SCSI-3 persistent reservations"
    fail "did not execute a command on the path $path (status $status): ${output%%"
"*}"
}

# The kernel denies an exclusive open for as long as a file system uses the disk.
is_free() {
    perl -MFcntl -e 'exit !sysopen(my $device, $ARGV[0], O_RDONLY | O_EXCL)' "/dev/$disk"
}

# Writes through a path without our key would fail. Registering it under a mounted file system would be unsafe, because
# a successor may take the disk just before that.
disable_path() {
    grep -qsxF "$path" "$record.unused" || echo "$path" >> "$record.unused"
    multipathd fail path "$path" > /dev/null
}

enable_paths() {
    [ -e "$record.unused" ] || return 0
    while read -r path; do
        multipathd reinstate path "$path" < /dev/null > /dev/null
    done < "$record.unused"
    rm -f "$record.unused"
}

# Sets "paths" to those that respond, and "path" to one of them.
find_paths() {
    paths=''
    for path in $(list_paths); do
        status=''
        if is_connected && read_keys; then
            paths="$paths $path"
        elif is_unsupported; then
            fail_command
        elif [ "$action" = hold ] && is_multipath; then
            disable_path
        fi
    done
    [ -n "$paths" ] || fail "has no path that responds"
    path=${paths##* }
}

# require_keys_up_to KEY: reads the keys, and sets "earlier" to those of earlier instances.
require_keys_up_to() {
    read_keys || fail_command
    earlier=''
    for other in $keys; do
        case $other in
            0x[4-7]???????????????) ;;
            *) fail "is registered by other software, with the key $other" ;;
        esac
        [ $((other <= $1)) = 1 ] || fail "belongs to another instance, with the fencing token $((other - KEY_BASE))"
        case " $key $earlier " in
            *" $other "*) ;;
            *) earlier="$earlier $other" ;;
        esac
    done
}

# Sets "has_rejected" if the reservation of the previous owner rejects a write. An accepted write alone shows nothing,
# because that owner may have run on this host, and some targets then accept all of the host's sessions.
test_rejection() {
    for path in $paths; do
        if ! write_nothing; then
            [ "$status" = $CONFLICT ] || fail_command
            has_rejected=yes
        elif [ -e "$record.unenforced" ]; then
            fail "accepts writes although another server has reserved it"
        fi
    done
}

# Makes our key the holder, and the only one.
exclude_earlier_owners() {
    for _ in 1 2 3 4 5; do
        require_keys_up_to "$key"
        read_holder || fail_command
        [ "$holder" != "$key" ] || [ -n "$earlier" ] || return 0
        [ -n "$holder" ] || change_reservation --reserve || [ "$status" = $CONFLICT ] || fail_command
        for other in $earlier; do
            change_reservation "$preempt" --param-sark="$other" || [ "$status" = $CONFLICT ] || fail_command
        done
    done
    fail "does not keep this server's reservation"
}

reserve_disk() {
    is_free || fail "is in use on this host, or cannot be opened"
    blockdev --flushbufs "/dev/$disk" || fail "has cached data that cannot be dropped"
    find_paths
    require_keys_up_to $((key - 1))
    read_holder || fail_command
    previous=$holder has_rejected=''
    [ -z "$previous" ] || test_rejection
    for path in $paths; do
        register --register-ignore --param-sark="$key" || fail_command
    done
    # No instance has this key, so a target that knows the command only reports a conflict.
    aborts=yes preempt=--preempt-abort
    change_reservation $preempt --param-sark="$(printf '0x%x' $KEY_BASE)" || [ "$status" = $CONFLICT ] ||
        { is_unsupported && aborts=no preempt=--preempt; } || fail_command
    exclude_earlier_owners
    if [ "$has_rejected:$aborts" != yes:yes ] && ! grep -qsxF "${previous:-none}" "$record.excluded"; then
        must_wait=yes
    fi
    summary="$summary$disk $aborts $persists
"
}

are_earlier_owners() {
    read -r of_token state 2> /dev/null < "$record.earlier" && [ "$of_token" = "$token" ] && [ "$state" = "$1" ]
}

# The list of keys does not show which paths have them. Replacing our key with itself succeeds only on those.
test_paths() {
    registered='' is_known=yes
    for path in $(list_paths); do
        status=''
        if is_connected && register --register --param-rk="$key" --param-sark="$key"; then
            registered=$path
        elif [ "$status" != $CONFLICT ]; then
            is_known=''
        elif is_multipath; then
            disable_path
        fi
    done
    [ -n "$registered" ] || [ -z "$is_known" ] || fail "rejects this server's writes, for example after a new iSCSI session"
    path=$registered
    { [ -n "$path" ] && read_keys; } || return
    # An earlier instance that was paused in its start may have registered since. It mounts nothing.
    for other in $keys; do
        [ $((other <= KEY_BASE || other >= key)) = 1 ] || change_reservation --preempt --param-sark="$other"
    done
    return 0
}

# Succeeds if all disks are still ours. Returns a failure if that is unknown, and does not return if one is lost.
confirm_disks() {
    devices=$(describe_paths) is_confirmed=yes
    [ $((confirmations % PATH_TEST_PASSES)) != $((PATH_TEST_PASSES - 1)) ] || tested_devices=''
    for disk in $disks; do
        if ! read_holder_of_disk; then
            is_confirmed=''
        elif [ -z "$holder" ]; then
            fail "has lost its reservation, for example in a restart of the target"
        elif [ "$holder" != "$key" ]; then
            fail "is now reserved with the key $holder"
        elif [ "$devices" != "$tested_devices" ]; then
            test_paths || is_confirmed=''
        fi
    done
    [ -n "$is_confirmed" ] || return
    tested_devices=$devices confirmations=$((confirmations + 1))
    printf '%s\n%s' $confirmations "$summary" > "$record.reserved.new" && mv -f "$record.reserved.new" "$record.reserved"
}

# A new session can get the name of an old device, but not its directory in sysfs.
describe_paths() {
    for disk in $disks; do
        for path in $(list_paths); do
            (cd -P "/sys/block/$path" 2> /dev/null && pwd)
        done
    done
}

# While an earlier owner may still have its mount, the reservation stays and keeps rejecting that owner's writes.
give_up() {
    trap '' TERM
    for disk in $disks; do
        { are_earlier_owners RELEASED && is_free; } || continue
        for path in $(list_paths); do
            # Preempting our own key removes it from all other paths, including those that are down.
            if is_connected && read_holder && [ "$holder" = "$key" ] &&
                change_reservation --preempt --param-sark="$key"; then
                register --register --param-rk="$key" --param-sark=0
                break
            fi
        done
    done
    enable_paths
    rm -f "$record.reserved"
    exit 0
}

hold() {
    trap give_up TERM
    summary='' must_wait='' confirmations=0 tested_devices=$(describe_paths)
    enable_paths
    for disk in $disks; do
        reserve_disk
    done
    if [ -n "$must_wait" ]; then
        until are_earlier_owners TIMED_OUT || are_earlier_owners RELEASED; do
            pause 0.1
        done
    fi
    echo "$key" > "$record.excluded"
    for disk in $disks; do
        blockdev --flushbufs "/dev/$disk" || fail "has cached data that cannot be dropped"
    done
    rm -f "$record.unreserved"
    while :; do
        confirm_disks
        pause $WATCH_SECONDS
    done
}

check() {
    for disk in $disks; do
        find_paths
        for path in $paths; do
            read_holder || fail_command
            [ "$holder" = "$key" ] || fail "does not show the reservation of the owner on the path $path"
            if write_nothing; then
                # A late registration of this host's earlier instance explains that, and the owner removes it.
                require_keys_up_to "$key"
                [ -n "$earlier" ] || true > "$record.unenforced"
                fail "accepts writes on the path $path although the owner has reserved it"
            fi
            [ "$status" = $CONFLICT ] || fail_command
        done
    done
    rm -f "$record.unenforced" "$record.unreserved"
}

action=$1 record=$2 token=$3
shift 3
disks=$* key=$(printf '0x%x' $((KEY_BASE + token)))
case $action in
    hold) hold ;;
    check) check ;;
esac
