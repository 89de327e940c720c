#!/bin/sh
# Functions that send one SCSI command each, for reservation.sh. The caller sets these variables:
#   disk  the kernel's name of a SCSI disk or of a multipath device, such as sdb or dm-0
#   path  the SCSI device through which the command goes; without multipath, that is the disk
#   key   this instance's reservation key
# Devices are opened for reading, because udev would otherwise examine the disk after each command.
# shellcheck disable=SC2154,SC2034 # the caller sets and reads variables

# The exit statuses of sg3_utils.
ILLEGAL_REQUEST=5
UNIT_ATTENTION=6
INVALID_OPCODE=9
MISCOMPARE=14
CONFLICT=24

# "Write Exclusive, registrants only": every registered path may write, and all others may only read.
RESERVATION_TYPE=5

# Runs a program, and sets "status" and "output". A unit attention only reports an earlier event, such as a preemption.
send() {
    for _ in 1 2 3 4 5 6 7 8; do
        output=$("$@" 2>&1)
        status=$?
        [ $status = $UNIT_ATTENTION ] || break
    done
    return "$status"
}

is_unsupported() {
    [ "$status" = $ILLEGAL_REQUEST ] || [ "$status" = $INVALID_OPCODE ]
}

is_multipath() {
    [ -d "/sys/block/$disk/dm" ]
}

list_paths() {
    if is_multipath; then
        for entry in "/sys/block/$disk/slaves"/*; do
            [ ! -e "$entry" ] || echo "${entry##*/}"
        done
    else
        echo "$disk"
    fi
}

# A command for a path that the kernel has blocked would wait until the path returns.
is_connected() {
    read -r state 2> /dev/null < "/sys/block/$path/device/state" && [ "$state" = running ]
}

# Sets "found" to the keys in the output. The other hexadecimal number in it follows "generation=".
parse_keys() {
    [ "${output#*generation=}" != "$output" ] || return
    found=''
    for word in $output; do
        case ${word#Key=} in
            0x*) found="$found ${word#Key=}" ;;
        esac
    done
    found=${found# }
}

# Sets "keys" to the registered keys, one for each registered path of any server.
read_keys() {
    send sg_persist --no-inquiry --readonly --in --read-keys "/dev/$path" && parse_keys && keys=$found
}

# Sets "holder" to the key that holds the reservation, or to an empty string if there is none.
read_holder() {
    send sg_persist --no-inquiry --readonly --in --read-reservation "/dev/$path" && parse_keys && holder=$found
}

# Does the same through whichever path works.
read_holder_of_disk() {
    if is_multipath; then
        send mpathpersist --in --read-reservation "/dev/$disk" && parse_keys && holder=$found
    else
        path=$disk
        is_connected && read_holder
    fi
}

change() {
    send sg_persist --no-inquiry --readonly --out "$@" "/dev/$path"
}

# The latest registration of any server decides whether the target stores all of them across a restart, so each one
# requests that. Sets "persists" to yes or no.
register() {
    persists=yes
    change --param-aptpl "$@" || { is_unsupported && persists=no && change "$@"; }
}

# change_reservation ACTION [OPTION]: sends a command that the target accepts only while this path has our key.
change_reservation() {
    change --param-rk="$key" --prout-type=$RESERVATION_TYPE "$@"
}

# Both halves of the data are equal, so a match would write what the block already contains.
compare_and_write() {
    read -r block_bytes < "/sys/block/$path/queue/logical_block_size"
    yes 2> /dev/null |
        sg_raw --readonly --send=$((2 * block_bytes)) "/dev/$path" 89 00 00 00 00 00 00 00 00 00 00 00 00 01 00 00
}

# Succeeds if the disk accepts writes from this path. It changes no data, however late its commands arrive.
write_nothing() {
    send sg_raw --readonly "/dev/$path" 2a 00 00 00 00 00 00 00 00 00 || return # WRITE(10) of 0 blocks
    # Linux's target applies a reservation only to commands that carry data. Not all targets have this one.
    send compare_and_write || [ "$status" = $MISCOMPARE ] || is_unsupported
}
