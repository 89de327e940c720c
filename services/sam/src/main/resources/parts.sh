#!/bin/sh
# Functions that stop the systemd units of an application. unit.sh and the guard read this file, and mounts.sh.
# The caller sets "record" to the prefix of the application's files, which services/sam/README.md lists.
# shellcheck disable=SC2154 # the caller sets "record", and mounts.sh uses the properties of a unit

# How long one call of release_parts waits for a part after the grace time, in hundredths of a second.
WAIT_TICKS=300
SLOW_POLL_TICKS=3
MAX_UNMOUNT_ATTEMPTS=4
NOT_RELEASED_STATUS=3

# shellcheck source=services/sam/src/main/resources/evidence.sh
. "${0%/*}/.evidence.sh"
# shellcheck source=services/sam/src/main/resources/signals.sh
. "${0%/*}/.signals.sh"

read_clock() {
    read -r ticks _ < /proc/uptime
    ticks=$((${ticks%.*} * 100 + 1${ticks#*.} - 100))
}

# note_kill node|systemd|unit: records for the supervisor that the unit did not stop by itself.
note_kill() {
    is_marked noted || { mark noted; printf '%s %s\n' "$1" "$unit" >> "$record.kills"; }
}

# systemd keeps the first result, so a failed wrapper or stop command hides a later timeout.
has_hidden_timeout() {
    [ "$result" = exit-code ] || [ "$result" = signal ] || return
    [ "$result:$main_code:$main_status" != exit-code:2:9 ] || return 0
    read_stop_ticks
    wait_micros=$((inactive_micros - (main_exit_micros > stop_micros ? main_exit_micros : stop_micros)))
    [ "$main_exit_micros" != 0 ] && [ "$stop_ticks" != 0 ] && [ $((wait_micros / 10000)) -ge "$stop_ticks" ]
}

# has_logged_kill INVOCATION: succeeds if systemd has killed a process of that run of a unit.
has_logged_kill() {
    journalctl --quiet --output=cat _PID=1 "INVOCATION_ID=$1" 2> /dev/null | grep -q 'with signal SIGKILL'
}

# The result of a unit that was never active, and has not been seen running, is that of a start or of an earlier stop.
note_timeout() {
    [ "$result" = timeout ] || has_hidden_timeout || return 0
    [ "$kind" != mount ] && [ "$kind" != reservation ] || return 0
    [ "$polls" != 0 ] || is_marked active || return 0
    # RuntimeMaxSec has the same result without a kill.
    [ "$runtime_max" = infinity ] || has_logged_kill "$invocation" || return 0
    # A unit such as nginx lets an optional stop command time out, and its main process then exits on SIGTERM.
    if [ "$is_optional_stop_killed:$main_code" = yes:1 ]; then note_kill unit; else note_kill systemd; fi
}

# This does not wait for systemd, which does not respond while it reloads its units.
kill_cgroup_of_unit() {
    ! is_marked killed || return 0
    for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified; do
        for file in "$hierarchy"/*.slice/"$unit"/cgroup.kill "$hierarchy"/*.slice/*.slice/"$unit"/cgroup.kill; do
            [ ! -e "$file" ] || { mark killed; echo 1 > "$file"; }
        done
    done
} 2> /dev/null

# systemd removes the cgroup of a unit that has stopped, so finding one is evidence of a kill.
kill_running_cgroup() {
    ! is_marked killed || return 0
    kill_cgroup_of_unit
    ! is_marked killed || note_kill node
}

# Succeeds while ExecStopPost runs, if systemd has ended the other processes before it.
is_cleaning_up() {
    [ "$sub" = stop-post ] && [ "$kill_mode" != process ] && [ "$kill_mode" != none ] && mark killed
}

kill_unit() {
    # The stop job cancels a start, and keeps systemd from restarting the unit.
    systemctl stop --no-block -- "$unit"
    read_state
    case $sub in
        start* | running | reload* | stop | stop-sigterm) note_kill node ;;
        dead | failed) has_no_processes || note_kill node ;;
    esac
    if [ -n "$has_post" ]; then
        is_cleaning_up || kill_cgroup_of_unit
        # The list is older than the state, so it cannot contain an ExecStopPost that the state does not show.
        read_processes
        # shellcheck disable=SC2086 # one id a word
        { read_state && is_cleaning_up; } || kill -s KILL $processes
    else
        kill_cgroup_of_unit
        systemctl kill --signal=KILL -- "$unit"
        # systemd does not know the processes that were fetched from a session after the unit's cgroup had gone.
        # shellcheck disable=SC2086 # one id a word
        ! is_inactive || has_no_processes || kill -s KILL $processes
    fi
} > /dev/null 2>&1

# Reads the list of parts from standard input.
forbid_starts() {
    while read -r _ unit; do
        # A mount that systemd starts for another part has no files of its own.
        [ ! -e "${record%/*}/$unit.env" ] || { mark stopping; mark ready; }
    done
}

# Kills the processes of all services immediately, whatever their order. The first pass needs no fork.
# Killing the client of a container would leave the container running, so such a unit is only stopped.
kill_services() {
    [ -e "$record.parts" ] || return 0
    forbid_starts < "$record.parts"
    for action in kill_running_cgroup kill_unit; do
        while read -r kind unit; do
            [ "$kind" != service ] || $action
        done < "$record.parts"
    done
    while read -r kind unit; do
        [ "$kind" != container ] || systemctl stop --no-block -- "$unit"
    done < "$record.parts"
}

request_stop() {
    systemctl stop --no-block -- "$unit"
    # At a shutdown, the stop job is ordered after that of the node, which waits for this one.
    if [ "$ticks" -ge "$grace_end" ] || systemctl show --property=Job shutdown.target | grep -q '^Job=[1-9]'; then
        systemctl stop --no-block --job-mode=ignore-dependencies -- "$unit"
    fi
} > /dev/null 2>&1

# Sets "stop_ticks" to the unit's TimeoutStopSec, which systemctl prints as "1min 30s" or "infinity".
read_stop_ticks() {
    stop_ticks=0
    for amount in $stop_timeout; do
        case $amount in
            *[0-9][mu]s) ;;
            *[0-9]s) stop_ticks=$((stop_ticks + ${amount%%[.s]*} * 100)) ;;
            *[0-9]min) stop_ticks=$((stop_ticks + ${amount%min} * 6000)) ;;
            *[0-9]h) stop_ticks=$((stop_ticks + ${amount%h} * 360000)) ;;
            *) stop_ticks=$grace_end ;;
        esac
    done
}

# With KillMode=process, as for every init script, a unit is inactive while its daemon may still be saving its data.
# The remaining processes get SIGTERM and the unit's TimeoutStopSec, but no more than the grace time.
stop_remaining_processes() {
    if [ -z "$has_signalled" ]; then
        has_signalled=yes
        read_stop_ticks
        stop_ticks=$((stop_ticks + 100)) # for the fraction of a second
        [ $((ticks + stop_ticks)) -ge "$kill_at" ] || kill_at=$((ticks + stop_ticks))
        read_processes
        # Without a process in the cgroup, a su is still opening its session.
        [ -n "$processes" ] || has_signalled=''
        [ "$ticks" -ge "$kill_at" ] || [ -z "$processes" ] || signal_in_order TERM
    fi
    if [ "$ticks" -ge "$kill_at" ]; then
        kill_unit
        [ "$give_up" -le $((ticks + WAIT_TICKS)) ] || give_up=$((ticks + WAIT_TICKS))
    fi
}

# Killing a oneshot unit or a container's client would interrupt the commands that release its resource. The start of a
# oneshot unit may finish, because only then does systemd run its ExecStop.
stop_service() {
    if is_inactive; then
        stop_remaining_processes
    elif [ "$ticks" -ge "$grace_end" ] && [ "$kind" = service ]; then
        kill_unit
    elif [ "$kind:$active" != oneshot:activating ] || [ "$ticks" -ge $((grace_end + 100)) ]; then
        [ "$active" != active ] || mark requested
        if [ "$ticks" -lt "$grace_end" ] && [ "$active" != deactivating ]; then
            fetch_from_sessions
            take_over_signals # for a copy that was running before the node's start
            hold_su
        fi
        request_stop
    fi
}

# Tries a plain unmount first, then sends SIGTERM to the mount's users, and then SIGKILL. If new users have come since
# then, it keeps further ones out.
stop_mount() {
    if [ "$ticks" -ge "$grace_end" ] || [ "$attempts" -ge 2 ]; then
        if is_marked killed; then detach_mount; else mark killed; fi
        signal_users KILL
    elif [ "$attempts" = 1 ]; then
        signal_users TERM
        sleep 0.3
    fi
    each_device stop_mounts_of_device
    request_stop
}

# systemd runs its jobs only while it has no request to serve, so the polls of many applications can keep it from
# stopping any of them. After a slow query, the pause is therefore ten times as long as the query, up to 1 s. su gets no
# such pause, because it kills its child 2 s after a signal.
pause_between_polls() {
    read_clock
    if [ "$query_ticks" -ge $SLOW_POLL_TICKS ] && [ $((ticks + 100)) -lt "$grace_end" ] && ! has_su_as_main; then
        if [ "$query_ticks" -ge 10 ]; then sleep 1; else sleep "0.$query_ticks"; fi
        [ -z "$job" ] || next_request=$((ticks + 200))
    elif [ "$polls" -le 20 ]; then
        sleep 0.03
    else
        sleep 0.2
    fi
    read_clock
    poll_began=$ticks
}

# Stops one part. Fails if it remains.
release_part() {
    read_clock
    give_up=$((WAIT_TICKS + (ticks > grace_end ? ticks : grace_end)))
    next_request=0 attempts=0 polls=0 has_signalled='' kill_at=$grace_end poll_began=$ticks
    until is_released; do
        read_clock
        query_ticks=$((ticks - poll_began))
        note_timeout
        if [ "$ticks" -ge "$give_up" ] || { has_failed_to_stop && has_no_processes; }; then
            return 1
        elif [ "$kind" != mount ]; then
            is_cleaning_up # for its mark, which the guard reads
            send_stop_signals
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
        [ $((polls % 5)) != 0 ] || signal_stopping_parts "$parts"
        pause_between_polls
    done
    note_timeout
}

# release_parts TICKS [LIST]: stops the recorded parts, or else those of the list, in reverse order, and kills services
# after TICKS hundredths of a second. If a part remains, it prints its unit and fails, and the earlier parts, which that
# one may need, stay.
release_parts() {
    parts=$(cat "$record.parts" 2> /dev/null) || { [ ! -e "$record.parts" ] && parts=${2:-}; } || return
    [ -n "$parts" ] || return 0
    read_clock
    grace_end=$((ticks + $1))
    forbid_starts << END
$parts
END
    while read -r kind unit; do
        if ! release_part < /dev/null; then
            printf '%s\n' "$unit"
            return $NOT_RELEASED_STATUS
        fi
    done << END
$parts
END
    printf '%s\n' "$parts" | while read -r _ unit; do
        return_signals < /dev/null
        rm -f "${record%/*}/$unit.env"
        clear_marks
    done
    rm -f "$record.devices" "$record.reserved" "$record.parts"
}

# Releases the parts for the guard, however long that takes. It gives way to a newer instance, which has the lock.
release_for_guard() {
    while [ -e "$record.parts" ] && flock --shared --wait 2 9 && ! release_parts 0; do
        flock --unlock 9
        sleep 1
    done 9> "$record.lock"
} > /dev/null 2>&1 < /dev/null
