#!/bin/sh
# Functions that send a unit's stop signals instead of systemd, whose signals can end a process early. That happens in
# the cases of stop-order.pl, and with KillMode=mixed, which kills the children of a wrapper when it exits.
# A drop-in replaces the unit's signal by SIGCONT before the unit starts, so every stop waits for these functions.
# systemd still runs the stop commands, waits for all processes and kills them after TimeoutStopSec. That time begins
# after the last stop command, so the drop-in appends one that waits until the signals are about to be sent.
# The callers set "unit" and call read_state first.
# shellcheck disable=SC2154 # the callers set "record", "unit" and its properties

SIGCONT=18
# This stop command does not wait if the main process is su. systemd's SIGCONT would otherwise come after the 2 s that
# su gives its child, and su would then kill the child.
WAITING_COMMAND="ExecStop=-+/usr/bin/env CAROUSEL_SAM_WAIT=1 sh -c \
'grep -qsx -e su -e runuser /proc/\$\$MAINPID/comm || exec sleep 5'"
RELOAD_WAIT_SECONDS=10
sent_signals=''

signal_drop_in() {
    echo "/run/systemd/system/$unit.d/zz-carousel-stop.conf"
}

# Returns after a reload that began after this call. A reload blocks systemd, so applications that start or stop
# together share one. Without the files or the lock, the caller reloads by itself.
reload_systemd() (
    reload=${record%/*}/.reload
    if ! { true >> "$reload-lock" && true > "$reload-wanted"; } 2> /dev/null ||
        ! { exec 7>> "$reload-lock" && flock --wait $RELOAD_WAIT_SECONDS 7; }; then
        request systemctl daemon-reload
        exit
    fi
    [ ! -e "$reload-wanted" ] || mv -f "$reload-wanted" "$reload-begun"
    [ -e "$reload-wanted" ] || [ -e "$reload-begun" ] || exit 0
    request systemctl daemon-reload && rm -f "$reload-begun"
)

# A singleton's unit already has these settings from UnitDropIns, so that a failover does not wait for a reload.
take_over_signals() {
    [ "$unit" = "${unit%.mount}" ] && { ! has_taken_over_signals || [ "$kill_mode" = mixed ]; } || return 0
    drop_in=$(signal_drop_in)
    mkdir -p "${drop_in%/*}" && {
        printf '%s\n' '# Carousel sends the stop signals of this unit while it runs, so that all processes can finish.' \
            '[Service]' 'Environment=CAROUSEL_SAM_UNIT=%n XDG_SESSION_DESKTOP=%n' \
            SendSIGHUP=no RestartKillSignal=SIGCONT
        [ "$type" = oneshot ] || has_taken_over_signals || echo "$WAITING_COMMAND"
        echo KillSignal=SIGCONT
        [ "$kill_mode" != mixed ] || echo KillMode=control-group
    } > "$drop_in" && reload_systemd
}

has_taken_over_signals() {
    [ "$kill_signal" = $SIGCONT ]
}

awaits_signal() {
    has_taken_over_signals && { [ "$sub" = stop-sigterm ] || [ "$sub" = final-sigterm ]; }
}

# After STOPPING=1 from a server, systemd only waits for it.
is_stopping_by_itself() {
    [ -z "$job" ] && [ "$result" = success ] && [ "$main_id" != 0 ]
}

# own_setting KEY DEFAULT: prints the value that the key has in "unit_files" without Carousel's drop-ins.
own_setting() {
    value=$(printf '%s\n' "$unit_files" | sed -n -e '\,^# /.*/zz-carousel\(-stop\)\?\.conf$,,/^$/d' \
        -e "s/^[[:space:]]*$1[[:space:]]*=[[:space:]]*\([^[:space:]]*\)[[:space:]]*\$/\1/p" | tail -n 1)
    echo "${value:-$2}"
}

# signal_in_order SIGNALS [CGROUP]: signals "processes", and those that have joined them in the cgroup's directory.
# The sender outlasts a SIGTERM to this script's process group.
signal_in_order() {
    (
        trap '' TERM
        # shellcheck disable=SC2086 # one id a word
        CAROUSEL_SAM_CGROUP=${2:-} perl "${0%/*}/.stop-order.pl" "$1" $processes || kill -s "${1%,*}" $processes
    ) 9>&- > /dev/null 2>&1 &
}

# Prints the signals with which the unit's own settings begin this stop, separated by a comma.
own_signals() {
    signals=$(own_setting RestartKillSignal '')
    [ -n "$signals" ] && systemctl list-jobs --no-legend -- "$unit" | grep -q ' restart ' ||
        signals=$(own_setting KillSignal TERM)
    case $(own_setting SendSIGHUP no) in 1 | [YyTt]* | [Oo][Nn]) signals=$signals,HUP ;; esac
    echo "${signals#SIG}"
}

# Sends the signals that systemd would have sent by now. Under KillMode=mixed or process, the main process gets the
# unit's signal first, and the others get SIGTERM after its exit.
send_stop_signals() {
    [ "$active" != deactivating ] || hold_su
    send_due_signals
    end_waiting_command
}

has_su_as_main() {
    read -r main_name < "/proc/$main_id/comm" && { [ "$main_name" = su ] || [ "$main_name" = runuser ]; }
} 2> /dev/null

# A unit's own ExecStop can signal su, which would kill the server 2 s later. A busy host needs longer for the signals,
# so call this before a stop, or as soon as one is seen.
hold_su() {
    has_su_as_main || return 0
    case $sent_signals in *" $unit:$invocation:hold "*) return 0 ;; esac
    sent_signals="$sent_signals $unit:$invocation:hold " processes=$main_id
    signal_in_order 0
}

end_waiting_command() {
    [ -z "$waiter_id" ] || kill -s KILL "$waiter_id" 2> /dev/null
    waiter_id=''
}

send_due_signals() {
    awaits_signal || return 0
    stage=" $unit:$invocation:$sub:$main_id "
    case $sent_signals in *"$stage"*) return 0 ;; esac
    # The defaults are better than no signal if the unit's files have been deleted.
    unit_files=$(request systemctl cat -- "$unit" 2> /dev/null)
    own_signal=$(own_signals) whole_cgroup=''
    fetch_from_sessions
    read_processes || return 0
    sent_signals=$sent_signals$stage
    if [ "$(own_setting KillMode control-group)" = control-group ]; then
        step=all whole_cgroup=$hierarchy$unit_cgroup
    elif [ "$main_id" != 0 ]; then
        step=main processes=$main_id
    else
        step=others own_signal=TERM
    fi
    # A second signal makes some servers exit without saving, but the processes of ExecStopPost need their own.
    step=$step${has_post:+:$sub}
    case $sent_signals in *" $unit:$invocation:$step "*) return 0 ;; esac
    sent_signals="$sent_signals $unit:$invocation:$step "
    end_waiting_command # Some of the signals would make it dump its core.
    is_stopping_by_itself || signal_in_order "$own_signal" "$whole_cgroup"
}

# signal_stopping_parts LIST: serves each part that systemd is stopping, as for "systemctl stop" or a dependency.
# It overwrites the properties of the current unit.
signal_stopping_parts() {
    current_unit=${unit:-}
    while read -r part_kind unit; do
        case $part_kind in service | container | oneshot) ! read_state || send_stop_signals ;; esac < /dev/null
    done << END
$1
END
    unit=$current_unit
}

return_signals() {
    drop_in=$(signal_drop_in)
    [ ! -e "$drop_in" ] || { rm -f "$drop_in" && reload_systemd; }
}
