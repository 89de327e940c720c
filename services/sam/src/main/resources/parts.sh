#!/bin/sh
# Functions that stop the systemd units of an application. unit.sh and the guard read this file, and mounts.sh.
# The caller sets "record" to DIRECTORY/NAME, where NAME is the application's. The files in that directory are:
#   NAME.parts      a line "KIND UNIT" for each part, in the order of their stop. KIND is service, oneshot or mount. The
#                   file exists from before the first start until all parts are released
#   NAME.lock       held exclusively while an instance runs, and shared while the parts are released without one
#   UNIT.env        the fencing token. The unit's drop-in allows a start only while this file exists
#   UNIT.stopping   forbids a start, while the unit's stop commands can still read the token
# shellcheck disable=SC2154 # the caller sets "record", and mounts.sh uses the properties of a unit

# How long one call of release_parts waits for a part after the grace time, in hundredths of a second.
WAIT_TICKS=300
MAX_UNMOUNT_ATTEMPTS=4

read_state() {
    active='' sub='' job='' result='' unit_cgroup='' type='' remains='' where='' main_code='' main_status=''
    properties=$(systemctl show \
        --property=ActiveState,SubState,Job,Result,ControlGroup,Type,RemainAfterExit,Where,ExecMainCode,ExecMainStatus \
        -- "$unit") || return
    # shellcheck disable=SC2034 # unit.sh reads some of the variables
    while IFS= read -r property; do
        case $property in
            ActiveState=*) active=${property#*=} ;;
            SubState=*) sub=${property#*=} ;;
            Job=[1-9]*) job=yes ;;
            Result=*) result=${property#*=} ;;
            ControlGroup=*) unit_cgroup=${property#*=} ;;
            Type=*) type=${property#*=} ;;
            RemainAfterExit=*) remains=${property#*=} ;;
            Where=*) where=${property#*=} ;;
            ExecMainCode=*) main_code=${property#*=} ;;
            ExecMainStatus=*) main_status=${property#*=} ;;
        esac
    done << END
$properties
END
}

is_inactive() {
    [ -z "$job" ] && { [ "$active" = inactive ] || [ "$active" = failed ]; }
}

has_no_processes() {
    [ -n "$unit_cgroup" ] || return 0
    ! grep -qrs --include=cgroup.procs . \
        "/sys/fs/cgroup$unit_cgroup" "/sys/fs/cgroup/unified$unit_cgroup" "/sys/fs/cgroup/systemd$unit_cgroup"
}

# A oneshot unit whose start succeeded and whose stop failed may still hold what it has set up.
has_failed_to_stop() {
    [ "$kind" = oneshot ] && [ "$remains:$active:$main_code:$main_status" = yes:failed:1:0 ]
}

is_released() {
    read_state || return
    if [ "$kind" = mount ]; then
        is_unmounted && is_inactive
    else
        # With KillMode=process, an inactive unit can still have processes.
        is_inactive && has_no_processes && ! has_failed_to_stop
    fi
}

read_clock() {
    read -r ticks _ < /proc/uptime
    ticks=$((${ticks%.*} * 100 + 1${ticks#*.} - 100))
}

# This does not wait for systemd, which does not respond while it reloads its units.
kill_cgroup_of_unit() {
    for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified; do
        for file in "$hierarchy"/*.slice/"$unit"/cgroup.kill "$hierarchy"/*.slice/*.slice/"$unit"/cgroup.kill; do
            [ ! -e "$file" ] || echo 1 > "$file"
        done
    done
} 2> /dev/null

kill_unit() {
    kill_cgroup_of_unit
    # The stop job cancels a start, and keeps systemd from restarting the unit.
    systemctl stop --no-block -- "$unit"
    systemctl kill --signal=KILL -- "$unit"
} > /dev/null 2>&1

forbid_starts() {
    while read -r _ unit; do
        # A mount that systemd starts for another part has no files of its own.
        [ ! -e "${record%/*}/$unit.env" ] || true > "${record%/*}/$unit.stopping"
    done < "$record.parts"
}

# Kills the processes of all services immediately, whatever their order. The first pass needs no fork.
kill_services() {
    [ -e "$record.parts" ] || return 0
    forbid_starts
    for action in kill_cgroup_of_unit kill_unit; do
        while read -r kind unit; do
            [ "$kind" != service ] || $action
        done < "$record.parts"
    done
}

request_stop() {
    systemctl stop --no-block -- "$unit"
    # At a shutdown, the stop job is ordered after that of the node, which waits for this one.
    if [ "$ticks" -ge "$grace_end" ] || systemctl show --property=Job shutdown.target | grep -q '^Job=[1-9]'; then
        systemctl stop --no-block --job-mode=ignore-dependencies -- "$unit"
    fi
} > /dev/null 2>&1

# Killing a oneshot unit would interrupt the commands that release its resource.
stop_service() {
    if is_inactive || { [ "$ticks" -ge "$grace_end" ] && { [ "$kind" = service ] || [ "$active" = activating ]; }; }; then
        kill_unit
    else
        request_stop
    fi
}

# Tries a plain unmount first, then sends SIGTERM to the mount's users, and then SIGKILL.
stop_mount() {
    if [ "$ticks" -ge "$grace_end" ] || [ "$attempts" -ge 2 ]; then
        signal_users KILL
    elif [ "$attempts" = 1 ]; then
        signal_users TERM
        sleep 0.3
    fi
    each_device stop_mounts_of_device
    request_stop
}

# Stops one part. Fails if it remains.
release_part() {
    read_clock
    give_up=$((WAIT_TICKS + (ticks > grace_end ? ticks : grace_end)))
    next_request=0 attempts=0 polls=0
    until is_released; do
        read_clock
        if [ "$ticks" -ge "$give_up" ] || has_failed_to_stop; then
            return 1
        elif [ "$kind" != mount ]; then
            # The interval lets ExecStopPost finish, which another kill would interrupt.
            if [ "$ticks" -ge "$next_request" ]; then
                stop_service
                next_request=$((ticks + 100))
            fi
        elif [ -z "$job" ] && [ "$active" != deactivating ]; then
            [ "$attempts" -lt $MAX_UNMOUNT_ATTEMPTS ] || return 1
            stop_mount
            attempts=$((attempts + 1)) next_request=$((ticks + 100))
        elif [ "$ticks" -ge "$next_request" ]; then
            request_stop
            next_request=$((ticks + 100))
        fi
        polls=$((polls + 1))
        if [ $polls -le 20 ]; then sleep 0.03; else sleep 0.2; fi
    done
}

# release_parts TICKS: stops the parts in reverse order, and kills services after TICKS hundredths of a second. If a part
# remains, it prints a line "Not released: UNIT" and fails, and the earlier parts, which that one may need, stay.
release_parts() {
    parts=$(cat "$record.parts" 2> /dev/null) || return 0
    read_clock
    grace_end=$((ticks + $1))
    forbid_starts
    while read -r kind unit; do
        if ! release_part < /dev/null; then
            printf 'Not released: %s\n' "$unit"
            return 1
        fi
    done << END
$parts
END
    printf '%s\n' "$parts" | while read -r _ unit; do
        rm -f "${record%/*}/$unit.env" "${record%/*}/$unit.ready"
        rm -f "${record%/*}/$unit.stopping"
    done
    rm -f "$record.devices" "$record.parts"
}

# Releases the parts for the guard, however long that takes. It gives way to a newer instance, which has the lock.
release_for_guard() {
    while [ -e "$record.parts" ] && flock --shared --wait 2 9 && ! release_parts 0; do
        flock --unlock 9
        sleep 1
    done 9> "$record.lock"
} > /dev/null 2>&1 < /dev/null
