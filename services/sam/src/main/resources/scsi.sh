#!/bin/sh
# Functions that send one SCSI command each, for reservation.sh. The caller sets "key", and "disk" to the kernel's name of
# a SCSI disk or a multipath device. The latter passes each command to a path that it would use for a write.
# Devices are opened for reading, because udev would otherwise examine the disk after each command.
# shellcheck disable=SC2154,SC2034 # the caller sets and reads variables

# The exit statuses of sg3_utils. Those of mpathpersist are the same up to 6.
UNIT_ATTENTION=6 MISCOMPARE=14 CONFLICT=24 TRANSPORT_ERROR=35
# "Write Exclusive, registrants only": every registered path may write, and all others may only read.
RESERVATION_TYPE=5
# This outlasts a path switch, and a restart of multipathd.
max_attempts=30

pause() {
    sleep "$1" &
    wait $!
}

# These statuses are illegal requests. sg3_utils 1.48 added the 19, for an invalid parameter.
is_unsupported() {
    case $status in 5 | 9 | 17 | 19) ;; *) return 1 ;; esac
}

# Runs a program until the disk has executed or rejected its command, and sets "status" and "output".
send() {
    for attempt in $(seq $max_attempts); do
        output=$("$@" 2>&1)
        status=$?
        # If a path fails during its command, sg_persist 1.46 exits with 0, and prints the response of an unused disk.
        case $status:$output in 0:*': transport: '* | 0:*': scsi status: '*) status=$TRANSPORT_ERROR ;; esac
        case $status in 0 | "$MISCOMPARE" | "$CONFLICT") break ;; esac
        ! is_unsupported || break
        [ $status = $UNIT_ATTENTION ] || [ "$attempt" = $max_attempts ] || pause 1
    done
    [ "$status" = 0 ]
}

# query OPTION: sets "found" to the keys in the response. The other hexadecimal number in it follows "generation=".
query() {
    send sg_persist --no-inquiry --readonly --in "$1" "/dev/$disk" && [ "${output#*generation=}" != "$output" ] || return
    found=''
    for word in $output; do
        case ${word#Key=} in 0x*) found="${found:+$found }${word#Key=}" ;; esac
    done
}

# Sets "keys" to the registered keys, one for each registered path of any server.
read_keys() {
    query --read-keys && keys=$found
}

# Sets "holder" to the key that holds the reservation, or to an empty string if there is none.
read_holder() {
    query --read-reservation && holder=$found
}

is_multipath() {
    [ -d "/sys/block/$disk/dm" ]
}

# register KEY: gives all paths this key; 0 removes it. multipathd does the same for each path that returns or appears
# while the disk has the key. The latest registration of any server decides whether the target stores all of them across
# a restart, so each one requests that. Sets "persists" to yes or no.
register() {
    set -- --out --register-ignore --param-sark="$1" "/dev/$disk"
    if is_multipath; then program=mpathpersist; else program='sg_persist --no-inquiry --readonly'; fi
    persists=yes
    # shellcheck disable=SC2086 # the program and its options
    send $program --param-aptpl "$@" || { is_unsupported && persists=no && send $program "$@"; }
}

# change_reservation ACTION [OPTION]: sends a command that the target accepts only while the path has our key.
change_reservation() {
    send sg_persist --no-inquiry --readonly --out --param-rk="$key" --prout-type=$RESERVATION_TYPE "$@" "/dev/$disk"
}

# Both halves of the data are equal, so a match would write what the block already contains.
compare_and_write() {
    read -r block_bytes < "/sys/block/$disk/queue/logical_block_size"
    yes 2> /dev/null |
        sg_raw --readonly --send=$((2 * block_bytes)) "/dev/$disk" 89 00 00 00 00 00 00 00 00 00 00 00 00 01 00 00
}

# Succeeds if the disk accepts this host's writes. It changes no data, however late its commands arrive.
write_nothing() {
    send sg_raw --readonly "/dev/$disk" 2a 00 00 00 00 00 00 00 00 00 || return # WRITE(10) of 0 blocks
    # Linux's target applies a reservation only to commands that carry data. Not all targets have this one.
    send compare_and_write || [ "$status" = $MISCOMPARE ] || is_unsupported
}
