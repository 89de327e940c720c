#!/bin/sh
# Controls a systemd service for the supervisor. DIRECTORY holds a lock, a readiness mark and an environment file.
#   unit.sh run UNIT DIRECTORY            starts the unit, and runs for as long as it does. SIGTERM stops the unit.
#                                         Status 0: the unit has stopped; 3: it has failed
#   unit.sh kill UNIT DIRECTORY           kills the unit, and waits until its processes are gone
#   unit.sh stray UNIT DIRECTORY TENTHS   stops the unit unless "run" holds it, and kills it after TENTHS of a second.
#                                         Status 10: it was running
# The guard reads this file with other arguments, for the function kill_unit.

read_state() {
    active='' sub='' job='' result='' unit_cgroup=''
    properties=$(systemctl show --property=ActiveState,SubState,Job,Result,ControlGroup "$unit") || return
    for property in $properties; do
        case $property in
            ActiveState=*) active=${property#*=} ;;
            SubState=*) sub=${property#*=} ;;
            Job=[1-9]*) job=yes ;;
            Result=*) result=${property#*=} ;;
            ControlGroup=*) unit_cgroup=${property#*=} ;;
        esac
    done
}

is_inactive() {
    [ -z "$job" ] && { [ "$active" = inactive ] || [ "$active" = failed ]; }
}

# With KillMode=process, an inactive unit can still have processes.
is_gone() {
    read_state && is_inactive && has_no_processes
}

has_no_processes() {
    [ -n "$unit_cgroup" ] || return 0
    ! grep -qrs --include=cgroup.procs . \
        "/sys/fs/cgroup$unit_cgroup" "/sys/fs/cgroup/unified$unit_cgroup" "/sys/fs/cgroup/systemd$unit_cgroup"
}

kill_unit() {
    # This does not wait for systemd, which does not respond while it reloads its units.
    for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified; do
        for file in "$hierarchy"/*.slice/"$unit"/cgroup.kill "$hierarchy"/*.slice/*.slice/"$unit"/cgroup.kill; do
            [ ! -e "$file" ] || echo 1 > "$file"
        done
    done
    # The stop job cancels a start, and keeps systemd from restarting the unit.
    systemctl stop --no-block "$unit"
    systemctl kill --signal=KILL "$unit"
} > /dev/null 2>&1

kill_and_wait() {
    until is_gone; do
        kill_unit
        # Let ExecStopPost finish, which another kill would interrupt.
        for _ in 1 2 3 4 5 6 7 8 9 10; do
            ! is_gone || return 0
            sleep 0.1
        done
    done
}

# The link of a zombie leads nowhere.
require_guard() {
    [ ! -e "/proc/$guard/exe" ] || return 0
    echo "The guard process has exited. Killing $unit."
    kill_and_wait
    exit 1
}

run_unit() {
    guard=${CAROUSEL_SAM_GUARD##*/}
    flock 9 || exit 1
    # In the node's cgroup, the guard would be frozen or killed together with the node.
    until grep -qs /carousel-guard- "/proc/$guard/cgroup"; do
        require_guard
        sleep 0.05
    done
    trap 'systemctl stop "$unit"; exit 0' TERM
    echo "CAROUSEL_SAM_FENCING_TOKEN=${CAROUSEL_SAM_FENCING_TOKEN:-0}" > "$files.env" || exit 1
    systemctl reset-failed "$unit" 2> /dev/null
    # A copy that already runs has not got this token.
    systemctl restart --no-block "$unit" || exit 3
    delay=0.1
    while :; do
        require_guard
        # An unknown state is no failure of the unit.
        if read_state; then
            if is_inactive || [ "${sub#auto-restart}" != "$sub" ]; then
                echo "$unit is $active with the result $result. See \"journalctl -u $unit\"."
                [ "$result" = success ] || exit 3
                exit 0
            elif [ "$sub" = exited ] && [ -z "$job" ] && has_no_processes; then
                echo "$unit has no processes. It is active only because of RemainAfterExit."
                exit 3
            elif [ $delay != 1 ] && [ "$active" = active ] && [ -z "$job" ]; then
                echo "$guard" > "$files.ready"
                delay=1
            fi
        fi
        sleep $delay
    done
}

stop_stray() {
    flock -n 9 || exit 0
    read_state || exit 1
    ! is_inactive || [ -n "$unit_cgroup" ] || exit 0
    ! is_gone || exit 0
    systemctl stop --no-block "$unit"
    tenths=$1
    until is_gone || [ "$tenths" -le 0 ]; do
        sleep 0.1
        tenths=$((tenths - 1))
    done
    kill_and_wait
    exit 10
}

case $1 in
    run | kill | stray)
        set -u
        unit=$2 files=$3/$2
        exec 9> "$files.lock"
        ;;
esac
case $1 in
    run) run_unit ;;
    kill)
        rm -f "$files.ready" "$files.env"
        kill_and_wait
        ;;
    stray) stop_stray "$4" ;;
esac
