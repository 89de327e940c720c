#!/bin/sh
# Controls the systemd units of an application for the supervisor. services/sam/README.md lists the files of RECORD.
#   unit.sh run RECORD PART...            starts the parts in order, and runs for as long as they do. SIGTERM stops them.
#                                         Status 0: a part has stopped; 64 + N: the listed unit with the index N has
#                                         failed; 63: a disk is not reserved; 62: a volume is not reloaded; 61: a file
#                                         of RECORD cannot be written
#   unit.sh release RECORD TICKS PART...  stops the recorded parts, or else these, unless "run" holds them. It kills
#                                         services after TICKS hundredths of a second. Status 0: all are released;
#                                         3: a part remains, and the last line of the output is its unit
# A PART is a unit, +UNIT for a mount that systemd starts for the next unit, or @UNIT for a service whose container runs
# outside its cgroup. CAROUSEL_SAM_RESERVE lists the disks to reserve, and CAROUSEL_SAM_VOLUMES the volumes to reload.
set -u
# shellcheck source=services/sam/src/main/resources/parts.sh
. "${0%/*}/.parts.sh"
# shellcheck source=services/sam/src/main/resources/mounts.sh
. "${0%/*}/.mounts.sh"

# The supervisor ends a longer stop with SIGKILL.
UNLIMITED_TICKS=100000000
FIRST_FAILURE_STATUS=64 NOT_RESERVED_STATUS=63 NOT_RELOADED_STATUS=62 NOT_RECORDED_STATUS=61

# Runs a request that can take long, and watches the guard meanwhile.
await_request() {
    request "$@" &
    requester=$! waits=0
    while [ -e "/proc/$requester/exe" ]; do
        require_guard
        sleep 0.03
        waits=$((waits + 1))
        [ $((waits % 16)) != 0 ] || signal_stopping_parts "$(cat "$record.parts")"
    done
    wait $requester
}

# Sets "lines" to the content of the record of parts.
list_parts() {
    lines=${reserved_disks:+"reservation $reserver"}
    for part; do
        unit=${part#[+@]}
        case $part in
            *.mount) kind=mount ;;
            @*) kind=container ;;
            *)
                request read_state || return
                if [ "$type" = oneshot ]; then kind=oneshot; else kind=service; fi
                ;;
        esac
        lines="$kind $unit${lines:+
$lines}"
    done
}

write_parts() {
    printf '%s\n' "$lines" > "$record.parts.$$" && mv -f "$record.parts.$$" "$record.parts" && return
    rm -f "$record.parts.$$"
    return 1
}

# The link of a zombie leads nowhere.
require_guard() {
    [ ! -e "/proc/$guard/exe" ] || return 0
    echo "The guard process has exited. Killing the application's units."
    kill_services
    release_parts 0
    exit 1
}

require_reserver() {
    [ -e "$record.unreserved" ] || [ ! -e "/proc/$reserver_process/exe" ] || return 0
    # The reservation outlasts its script, so the services may then stop cleanly.
    if cat "$record.unreserved" 2> /dev/null; then kill_services; else echo "$reserver has exited."; fi
    exit $NOT_RESERVED_STATUS
}

reserve_disks() {
    [ -n "$is_resumed" ] || rm -f "$record.reserved" "$record.unreserved"
    # shellcheck disable=SC2086 # one disk a word
    [ -n "$is_resumed" ] || request systemd-run --quiet --collect --unit="$reserver" \
        --description="Carousel: disks of the application ${record##*/}" --property=DefaultDependencies=no \
        --property=KillMode=mixed --property=TimeoutStopSec=10 --property=ConditionPathExists="$record.parts" \
        sh "${0%/*}/.reservation.sh" hold "$record" "$token" $reserved_disks
    reserver_process=$(request systemctl show --value --property=MainPID -- "$reserver")
    until require_reserver && [ -e "$record.reserved" ]; do
        require_guard
        sleep 0.05
    done
}

# Another host may have changed a logical volume since this one activated it.
reload_volumes() {
    for volume in ${CAROUSEL_SAM_VOLUMES:-}; do
        await_request systemd-run --quiet --collect --service-type=oneshot --property=DefaultDependencies=no \
            lvm lvchange --refresh "$volume" || exit $NOT_RELOADED_STATUS
    done
}

# Leaves the free space for disk.sh, because a service on a full disk can fail before the next probe.
record_space() {
    while read -r unit _; do
        if read_state && read_mount && [ -n "$device" ]; then
            stat --file-system --format='%a %b %S %d %c' "/proc/1/root$where" > "${record%/*}/$unit.probe.space"
        fi
    done < "$record.devices"
} 2> /dev/null

# end_with RESULT TEXT: exits, because the part at "index" no longer runs.
end_with() {
    printf '%s %s. See "journalctl -u %s".\n' "$unit" "$2" "$unit"
    record_space
    [ "$1" = success ] || exit $((FIRST_FAILURE_STATUS + index))
    exit 0
}

# Exits unless the part runs or is being restarted. A oneshot unit without RemainAfterExit is done after its start.
check_part() {
    # An unknown state is no failure of the unit.
    if ! read_state; then
        is_steady=''
    elif [ "$type:$remains" = oneshot:no ]; then
        return
    elif is_inactive || [ "${sub#auto-restart}" != "$sub" ]; then
        end_with "$result" "is $active with the result $result"
    elif [ -z "$job" ] && awaits_signal && [ "$result" != timeout ] && ! is_stopping_by_itself; then
        # systemd would now give the other processes the time of a planned stop. After RuntimeMaxSec, they need it.
        end_with "$result" "has lost its main process with the result $result"
    elif [ "$sub" = exited ] && [ "$type" != oneshot ]; then
        [ -n "$job" ] || ! has_no_processes_anywhere ||
            end_with failure "has no processes, and is active only because of RemainAfterExit"
        is_steady=''
    fi
}

# Exits after a start that has not finished. If a stop has cancelled it, the units get the time of a planned stop.
end_after_start() {
    if read_state && [ "$result:$restarts" = success:0 ] && [ "$invocation" != "$earlier_invocation" ]; then
        # A release could begin too late for the signals, because su kills its child 2 s after an ExecStop.
        cancelled_invocation=$invocation
        while [ -n "$job" ] && [ "$invocation" = "$cancelled_invocation" ]; do
            send_stop_signals
            require_guard
            sleep 0.2
            read_state || break
        done
        end_with success "was stopped during its start"
    fi
    end_with failure "has failed to start"
}

start_part() {
    echo "CAROUSEL_SAM_FENCING_TOKEN=$token" > "${record%/*}/$unit.env" || exit $NOT_RECORDED_STATUS
    clear_marks
    verb=start
    request read_state || end_with failure "has an unknown state"
    systemctl reset-failed -- "$unit" 2> /dev/null
    # A copy of a service that already runs has not got this token.
    [ -n "$is_resumed" ] || is_inactive || [ "$unit" != "${unit%.mount}" ] || verb=restart
    take_over_signals
    earlier_invocation=$invocation
    await_request systemctl $verb -- "$unit" || end_after_start
    mark active
    check_part
    note_kill_in_restart
}

# Records the devices now, because a lazy unmount by someone else would hide them.
record_devices() {
    for part; do
        unit=${part#+}
        case $unit in *.mount) request read_state && read_mount ;; esac
    done
    [ -z "${is_unrecorded:-}" ] || exit $NOT_RECORDED_STATUS
}

# "systemctl restart" does not end the instance, and its start erases the result of its stop.
note_kill_in_restart() {
    earlier_invocation=${invocations#*" $unit="}
    earlier_invocation=${earlier_invocation%% *}
    [ -n "$invocation" ] && [ "$invocation" != "$earlier_invocation" ] || return 0
    invocations=" $unit=$invocation$invocations"
    if [ -n "$earlier_invocation" ] && has_logged_kill "$earlier_invocation"; then
        printf 'systemd %s\n' "$unit" >> "$record.kills"
    fi
}

watch_parts() {
    known='' seconds=0
    while :; do
        sleep 1
        require_guard
        [ -z "$reserved_disks" ] || require_reserver
        # One query is enough while nothing changes.
        states=$(systemctl show --property=ActiveState,SubState,Job,MainPID,InvocationID,TasksCurrent -- "$@")
        seconds=$((seconds + 1))
        # The guard's first kill reaches only the cgroup, so processes do not stay in login sessions until a stop. Their
        # number does not show every change, so the search also runs at doubling intervals.
        [ $((seconds & (seconds - 1))) != 0 ] || known=''
        if [ -z "$known" ] || [ "$states" != "$known" ]; then
            is_steady=yes index=0
            for unit; do
                check_part
                note_kill_in_restart
                fetch_from_sessions
                send_stop_signals
                index=$((index + 1))
            done
            known=${is_steady:+$states}
        fi
    done
}

run_parts() {
    guard=${CAROUSEL_SAM_GUARD##*/}
    true >> "$record.lock" || exit $NOT_RECORDED_STATUS
    exec 9> "$record.lock"
    flock 9 || exit 1
    # In the node's cgroup, the guard would be frozen or killed together with the node.
    until grep -qs /carousel-guard- "/proc/$guard/cgroup"; do
        [ -e "/proc/$guard/exe" ] || exit 1
        sleep 0.05
    done
    # After a move that could not unmount, the same token starts the parts again that have stopped.
    token=${CAROUSEL_SAM_FENCING_TOKEN:-0} is_resumed=''
    [ "$token" = 0 ] || ! grep -qsx "CAROUSEL_SAM_FENCING_TOKEN=$token" "${record%/*}"/*.env || is_resumed=yes
    if [ -z "$is_resumed" ]; then
        list_parts "$@" || exit 1
        write_parts || exit $NOT_RECORDED_STATUS
    fi
    rm -f "$record.users"
    trap 'release_parts $UNLIMITED_TICKS; exit 0' TERM
    [ -z "$reserved_disks" ] || reserve_disks
    reload_volumes
    index=0 invocations=''
    for unit; do
        if [ "$unit" = "${unit#+}" ]; then
            unit=${unit#@}
            start_part
            record_devices "$@"
            index=$((index + 1))
        fi
    done
    for part; do
        shift
        [ "$part" != "${part#+}" ] || set -- "$@" "${part#@}"
    done
    echo "$guard" > "${record%/*}/${part#@}.ready" || exit $NOT_RECORDED_STATUS
    watch_parts "$@"
}

# A release must work without writing, because a full /run may be the reason why the start has failed.
release() {
    grace_ticks=$1
    shift
    if true >> "$record.lock" && exec 9>> "$record.lock" && ! flock --shared --nonblock 9; then
        echo "An instance still holds the units."
        exit 1
    fi
    lines=''
    if [ ! -e "$record.parts" ] && [ $# != 0 ]; then
        list_parts "$@" || exit 1
        write_parts 2> /dev/null
    fi
    release_parts "$grace_ticks" "$lines"
}

action=$1 record=$2
shift 2
reserved_disks=${CAROUSEL_SAM_RESERVE:-} reserver=carousel-reservation-${record##*/}.service
case $action in
    run) run_parts "$@" ;;
    release) release "$@" ;;
esac
