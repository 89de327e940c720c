#!/bin/sh
# Reserves the disks of a singleton, by the rules in services/sam/spec/reservations.md. systemd runs this script as a
# service, because the node's sandbox may forbid these SCSI commands. services/sam/README.md lists its files.
#   reservation.sh hold RECORD TOKEN DISK...   reserves the disks and watches them. SIGTERM gives them up
#   reservation.sh check RECORD TOKEN DISK...  succeeds if the disks reject this host's writes while the instance with
#                                              this token runs on another host, and otherwise prints why not
#   reservation.sh leftover RECORD 0 DISK      fails and prints the key if a reservation is left on the disk
set -u
export LC_ALL=C
# shellcheck source=services/sam/src/main/resources/scsi.sh
. "${0%/*}/.scsi.sh"

# Tokens are below 2^62. The next bit tells these keys from the short ones of other software.
KEY_BASE=$((1 << 62))
WATCH_SECONDS=3
MULTIPATH_DROP_IN=/etc/multipath/conf.d/carousel.conf

# Registrations stay after a failure. This host may have become the holder, and a disk without one accepts any write.
fail() {
    echo "/dev/$disk $1"
    [ "$action" = hold ] || exit 1
    echo "/dev/$disk $1" > "$record.unreserved"
    rm -f "$record.reserved"
    while :; do pause 3600; done
}

fail_command() {
    ! is_unsupported || fail "does not support SCSI-3 persistent reservations"
    fail "did not execute a command (status $status): ${output%%"
"*}"
}

is_key_of_carousel() {
    case $1 in 0x[4-7]???????????????) ;; *) return 1 ;; esac
}

# The kernel denies an exclusive open for as long as a file system uses the disk.
is_free() {
    perl -MFcntl -e 'exit !sysopen(my $device, $ARGV[0], O_RDONLY | O_EXCL)' "/dev/$disk"
}

# Each instance has a new key, which multipathd accepts only with "reservation_key file". A disk without a key in that
# file is not affected. A fixed key belongs to other software, so it is not replaced.
configure_multipathd() {
    for _ in $(seq "$max_attempts"); do
        case $(multipathd show config | sed -n '/^defaults/,/^}/s/^[[:space:]]*reservation_key//p') in
            *file*) return ;;
            *0x*) fail 'needs "reservation_key file" in the defaults of multipath.conf, which have a fixed key' ;;
        esac
        mkdir -p "${MULTIPATH_DROP_IN%/*}"
        printf '# Written by Carousel for disk_reservation.\ndefaults {\n    reservation_key file\n}\n' > $MULTIPATH_DROP_IN
        multipathd reconfigure > /dev/null
        pause 1
    done
    fail "needs a running multipathd that reads $MULTIPATH_DROP_IN"
}

# mpathpersist skips a path that is down, and multipathd registers that later only if it has seen it down. The second
# registration covers a path that has returned during the first.
register_paths() {
    register "$key" || fail_command
    is_multipath || return 0
    for path in "/sys/block/$disk/slaves"/*; do
        while grep -qsvx running "$path/device/state" &&
            multipathd show paths raw format '%d %T' | grep -qE "^${path##*/} (ready|ghost)"; do
            pause 1
        done
    done
    register "$key" || fail_command
}

# require_keys_up_to KEY: reads the keys, and sets "earlier" to those of earlier instances.
require_keys_up_to() {
    read_keys || fail_command
    earlier=''
    for other in $keys; do
        is_key_of_carousel "$other" || fail "is registered by other software, with the key $other"
        [ $((other <= $1)) = 1 ] || fail "belongs to another instance, with the fencing token $((other - KEY_BASE))"
        case " $key $earlier " in *" $other "*) ;; *) earlier="$earlier $other" ;; esac
    done
}

rejects_writes() {
    ! write_nothing && { [ "$status" = $CONFLICT ] || fail_command; }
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
    ! is_multipath || configure_multipathd
    require_keys_up_to $((key - 1))
    read_holder || fail_command
    previous=$holder has_rejected=''
    # An accepted write alone shows nothing, because the previous owner may have run on this host.
    if [ -n "$previous" ] && rejects_writes; then
        has_rejected=yes
    elif [ -n "$previous" ] && [ -e "$record.unenforced" ]; then
        fail "accepts writes although another server has reserved it"
    fi
    register_paths
    # No instance has this key, so a target that knows the command only reports a conflict.
    aborts=yes preempt=--preempt-abort
    change_reservation $preempt --param-sark="$(printf '0x%x' $KEY_BASE)" || [ "$status" = $CONFLICT ] ||
        { is_unsupported && aborts=no preempt=--preempt; } || fail_command
    exclude_earlier_owners
    [ "$has_rejected:$aborts" = yes:yes ] || grep -qsxF "${previous:-none}" "$record.excluded" || must_wait=yes
    summary="$summary$disk $aborts $persists
"
}

are_earlier_owners() {
    read -r of_token state 2> /dev/null < "$record.earlier" && [ "$of_token" = "$token" ] && [ "$state" = "$1" ]
}

# Every registered path may write, so all other keys go, except that of a successor which is taking the disk.
remove_foreign_keys() {
    for other in $keys; do
        ! is_key_of_carousel "$other" || [ $((other < key)) = 1 ] || continue
        ! change_reservation --preempt --param-sark="$other" || echo "$other on /dev/$disk" > "$record.foreign"
    done
}

# Succeeds if all disks are still ours. Returns a failure if that is unknown, and does not return if one is lost.
confirm_disks() {
    for disk in $disks; do
        read_holder || return
        [ -n "$holder" ] || fail "has lost its reservation, for example in a restart of the target"
        [ "$holder" = "$key" ] || fail "is now reserved with the key $holder"
        read_keys && remove_foreign_keys || return
    done
    confirmations=$((confirmations + 1))
    printf '%s\n%s' $confirmations "$summary" > "$record.reserved.new" && mv -f "$record.reserved.new" "$record.reserved"
}

# While an earlier owner may still have its mount, the reservation stays and keeps rejecting that owner's writes.
# Preempting our own key removes it from all other paths, including those that are down.
give_up() {
    trap '' TERM
    max_attempts=3
    for disk in $disks; do
        are_earlier_owners RELEASED && is_free && read_holder && [ "$holder" = "$key" ] &&
            change_reservation --preempt --param-sark="$key" && register 0
    done
    rm -f "$record.reserved"
    exit 0
}

hold() {
    trap give_up TERM
    summary='' must_wait='' confirmations=0
    rm -f "$record.foreign"
    for disk in $disks; do
        reserve_disk
    done
    until [ -z "$must_wait" ] || are_earlier_owners TIMED_OUT || are_earlier_owners RELEASED; do
        pause 0.1
    done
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
        ! is_multipath || configure_multipathd
        read_holder || fail_command
        [ "$holder" = "$key" ] || fail "does not show the reservation of the owner"
        rejects_writes && continue
        # A late registration of this host's earlier instance explains that, and the owner removes it.
        require_keys_up_to "$key"
        [ -n "$earlier" ] || true > "$record.unenforced"
        fail "accepts writes although the owner has reserved it"
    done
    rm -f "$record.unenforced" "$record.unreserved"
}

# The reservation of other software is an obstacle only if this host is not registered.
leftover() {
    disk=$disks max_attempts=3
    read_holder && [ -n "$holder" ] || return 0
    is_key_of_carousel "$holder" || { ! write_nothing && [ "$status" = $CONFLICT ]; } || return 0
    echo "$holder"
    return 1
}

action=$1 record=$2 token=$3
shift 3
disks=$* key=$(printf '0x%x' $((KEY_BASE + token)))
case $action in hold) hold ;; check) check ;; leftover) leftover ;; esac
