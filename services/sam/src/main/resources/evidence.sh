#!/bin/sh
# Functions that decide whether a part is released, by the table in services/sam/spec/singletons.md. An observation that
# fails leaves the part held. parts.sh calls them with "record", "kind" and "unit" set.
# systemd forgets the results of commands at a reload, so marks keep what has been observed; see services/sam/README.md.
# shellcheck disable=SC2154,SC2034 # the callers set and read variables

# Runs a request to systemd, and repeats it if "daemon-reexec" has interrupted it. That recreates the socket.
request() {
    until socket=$(stat --format=%y /run/systemd/private 2>&1); "$@"; do
        for _ in $(seq 50); do
            if systemctl show --property=Version > /dev/null 2>&1; then break; else sleep 0.1; fi
        done
        [ "$(stat --format=%y /run/systemd/private 2>&1)" != "$socket" ] || return 1
    done
}

mark() {
    true > "${record%/*}/$unit.$1"
}

is_marked() {
    [ -e "${record%/*}/$unit.$1" ]
}

clear_marks() {
    set -- "${record%/*}/$unit"
    rm -f "$1.active" "$1.requested" "$1.held" "$1.released" "$1.killed" "$1.noted" "$1.ready" "$1.stopping"
}

# add_command SO-FAR: sets "outcome" to the worse of SO-FAR and the result of the command in "property". From best to
# worst, the values are none, ok, skipped and failed. A command with the prefix "-" does not count.
add_command() {
    case $1:$property in
        failed:* | *' ; ignore_errors=yes ; '*) outcome=$1 ;;
        skipped:* | *' ; pid=0 ; code='*) outcome=skipped ;;
        *' ; code=exited ; status=0'*) outcome=ok ;;
        *) outcome=failed ;;
    esac
}

# systemctl prints the line breaks in a command's arguments unchanged, so this reads up to the end of the command.
read_property() {
    IFS= read -r property || return
    while :; do
        case $property in
            *' ; code='*' ; status='*' }') return 0 ;;
            Exec*'={ path='*) IFS= read -r continuation || return ;;
            *) return 0 ;;
        esac
        property="$property $continuation"
    done
}

# systemd reports any name that it does not know as inactive. Only the cgroup then shows whether a process is left.
# It does not know a cgroup that sessions.pl has recreated either.
find_cgroup() {
    for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
        for found in "$hierarchy"/*.slice/"$unit" "$hierarchy"/*.slice/*.slice/"$unit" \
            "$hierarchy"/*.slice/*.slice/*.slice/"$unit"; do
            [ ! -d "$found" ] || unit_cgroup=${found#"$hierarchy"}
        done
    done
}

read_state() {
    active='' sub='' job='' result='' unit_cgroup='' type='' remains='' where='' main_code='' kill_mode=''
    stop_outcome=none post_outcome=none has_post='' restarts=0 stop_timeout='' is_optional_stop_killed=''
    runtime_max=infinity waiter_id=''
    main_id=0 kill_signal='' invocation='' main_status='' main_exit_micros=0 stop_micros=0 inactive_micros=0
    properties=$(systemctl show --property=ActiveState,SubState,Job,Result,ControlGroup,Type,RemainAfterExit,Where \
        --property=ExecMainCode,KillMode,ExecStop,ExecStopPost,NRestarts,TimeoutStopUSec,RuntimeMaxUSec \
        --property=MainPID,ControlPID,KillSignal,InvocationID,ExecMainStatus,ExecMainExitTimestampMonotonic \
        --property=ActiveExitTimestampMonotonic,InactiveEnterTimestampMonotonic -- "$unit") || return
    while read_property; do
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
            ExecMainExitTimestampMonotonic=*) main_exit_micros=${property#*=} ;;
            ActiveExitTimestampMonotonic=*) stop_micros=${property#*=} ;;
            InactiveEnterTimestampMonotonic=*) inactive_micros=${property#*=} ;;
            KillMode=*) kill_mode=${property#*=} ;;
            KillSignal=*) kill_signal=${property#*=} ;;
            MainPID=*) main_id=${property#*=} ;;
            InvocationID=*) invocation=${property#*=} ;;
            NRestarts=*) restarts=${property#*=} ;;
            RuntimeMaxUSec=*) runtime_max=${property#*=} ;;
            TimeoutStopUSec=*) stop_timeout=${property#*=} ;;
            ControlPID=[1-9]*) waiter_id=${property#*=} ;;
            ExecStop=*CAROUSEL_SAM_WAIT*) ;; # see signals.sh
            ExecStop=*' ; ignore_errors=yes ; '*' ; code=killed ; '*) is_optional_stop_killed=yes ;;
            ExecStop=*MAINPID*) ;; # It stops a process that the cgroup shows.
            ExecStop=?*) add_command "$stop_outcome" && stop_outcome=$outcome ;;
            ExecStopPost=?*) add_command "$post_outcome" && post_outcome=$outcome has_post=yes ;;
        esac
    done << END
$properties
END
    [ -n "$unit_cgroup" ] || find_cgroup
    # After a reload, the property ExecStop no longer shows which command is running.
    [ "$sub" = stop ] && [ -n "$waiter_id" ] &&
        grep -qsa CAROUSEL_SAM_WAIT "/proc/$waiter_id/cmdline" "/proc/$waiter_id/environ" || waiter_id=''
    # The stop is due for its signal, if systemd would send one next.
    if [ -n "$waiter_id" ] && [ "$kill_mode" != none ] && [ "$kill_mode:$main_id" != process:0 ]; then
        sub=stop-sigterm
    fi
}

is_inactive() {
    [ -z "$job" ] && { [ "$active" = inactive ] || [ "$active" = failed ]; }
}

# Sets "processes" to the ids in the unit's cgroup, which is below "hierarchy". Fails if they are unknown.
read_processes() {
    processes=''
    [ -n "$unit_cgroup" ] || return 0
    for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/unified /sys/fs/cgroup/systemd; do
        if [ -d "$hierarchy$unit_cgroup" ]; then
            processes=$(grep -hrs --include=cgroup.procs . "$hierarchy$unit_cgroup") || [ $? = 1 ]
            return
        fi
    done
}

has_no_processes() {
    read_processes && [ -z "$processes" ]
}

# Moves the unit's processes back from login sessions into its cgroup. Fails if one cannot move yet.
fetch_from_sessions() {
    [ "$unit" = "${unit%.mount}" ] && read_processes || return 0
    # shellcheck disable=SC2086 # one id a word
    perl "${0%/*}/.sessions.pl" "$unit" "$unit_cgroup" "$main_id" $processes > /dev/null 2>&1
    fetch_status=$?
    [ -n "$unit_cgroup" ] || find_cgroup
    [ $fetch_status != 3 ]
}

# The cgroup is read first, because a process could otherwise leave it for a session after the search.
has_no_processes_anywhere() {
    has_no_processes && fetch_from_sessions && has_no_processes
}

# Succeeds if a failed unit may have left something outside its cgroup.
lacks_evidence() {
    [ "$post_outcome" = none ] || [ "$post_outcome" = ok ] || return 0
    case $kind:$type in
        oneshot:*)
            # systemd runs no ExecStop after a start that was interrupted, although that start may have had its effect.
            is_marked active || [ "$stop_outcome" = failed ] ||
                { [ "$stop_outcome:$post_outcome" = skipped:none ] && [ "$result" != exit-code ]; }
            ;;
        container:*)
            # Code 1 means that the client was not killed, but exited with its container.
            [ "$post_outcome" != ok ] && [ "$stop_outcome" != ok ] &&
                { [ "$stop_outcome" = failed ] || [ "$main_code" -gt 1 ]; }
            ;;
        # With these types, the daemon itself is the main process. Otherwise that may be a client of the real service.
        service:forking | service:notify* | service:dbus) return 1 ;;
        *) is_marked requested && [ "$stop_outcome" = failed ] ;;
    esac
}

# A unit whose stop has failed stays in the state "failed". "systemctl reset-failed" is the administrator's evidence.
has_failed_to_stop() {
    [ "$kind" != mount ] && [ "$active" = failed ] && ! is_marked released || return
    is_marked held || { { is_marked env || is_marked active; } && lacks_evidence; } || return
    mark held
    return 0
}

is_released() {
    read_state || request read_state || return
    [ "$active" != active ] || mark active
    [ "$kind" != mount ] || is_unmounted || return
    # An inactive unit can have processes: with KillMode=process, or if they wait for a disk, as the command mount can.
    is_inactive && ! has_failed_to_stop && has_no_processes_anywhere || return
    mark released
    return 0
}
