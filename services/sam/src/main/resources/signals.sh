#!/bin/sh
# Functions that send a unit's stop signals instead of systemd, if systemd's signals would end a process early. That
# happens in the cases of stop-order.pl, and with KillMode=mixed, which kills the children of a wrapper when it exits.
# A drop-in replaces the unit's signal by SIGCONT. systemd thus still runs the stop commands, waits for all processes and
# kills them after TimeoutStopSec. parts.sh calls these functions after read_state.
# shellcheck disable=SC2154 # the callers set "record", "unit" and its properties

SIGCONT=18
sent_signals=''

signal_drop_in() {
    echo "/run/systemd/system/$unit.d/zz-carousel-stop.conf"
}

# Fetches the unit's processes back from login sessions, and installs the drop-in if its present processes need it.
take_over_signals() {
    case $active:$unit in *.mount | inactive:* | failed:* | deactivating:* | :*) return 0 ;; esac
    [ -n "$unit_cgroup" ] && read_processes || return 0
    # shellcheck disable=SC2086 # one id a word
    perl "${0%/*}/.sessions.pl" "$unit_cgroup" "$main_id" $processes
    [ "$kill_signal" != $SIGCONT ] && [ "$kill_mode" != none ] && read_processes || return 0
    # shellcheck disable=SC2086 # one id a word
    set -- $processes
    [ $# -gt 1 ] || return 0
    if [ "$kill_mode" = mixed ]; then set -- "$main_id" "$@"; else set -- 0 "$@"; fi
    perl "${0%/*}/.stop-order.pl" check "$kill_signal" "$@" || return 0
    drop_in=$(signal_drop_in)
    echo "$kill_mode $kill_signal" > "${record%/*}/$unit.signals" && mkdir -p "${drop_in%/*}" &&
        printf '%s\n' '# Carousel sends the stop signals of this unit while it runs, so that all processes can finish.' \
            '[Service]' KillMode=control-group KillSignal=SIGCONT > "$drop_in" &&
        request systemctl daemon-reload
}

has_taken_over_signals() {
    [ "$kill_signal" = $SIGCONT ] && is_marked signals
}

# Sends the signals that systemd would have sent by now. Under KillMode=mixed or process, the main process gets the
# unit's signal first, and the others get SIGTERM after its exit.
send_stop_signals() {
    has_taken_over_signals || return 0
    [ "$sub" = stop-sigterm ] || [ "$sub" = final-sigterm ] || return 0
    read -r own_mode own_signal < "${record%/*}/$unit.signals"
    read_processes
    if [ "$own_mode" = control-group ]; then
        step=all
    elif [ "$main_id" != 0 ]; then
        step=main processes=$main_id
    else
        step=others own_signal=TERM
    fi
    case $sent_signals in *" $invocation:$step"*) return 0 ;; esac
    sent_signals="$sent_signals $invocation:$step"
    # shellcheck disable=SC2086 # one id a word
    perl "${0%/*}/.stop-order.pl" send "$own_signal" $processes 9>&- > /dev/null 2>&1 &
}

# The mark stays until systemd has forgotten the drop-in, because the unit cannot stop without these functions till then.
return_signals() {
    is_marked signals || return 0
    rm -f "$(signal_drop_in)" && request systemctl daemon-reload && rm -f "${record%/*}/$unit.signals"
}
