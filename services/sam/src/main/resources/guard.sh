# Guards an application: sends it signals, and kills all its processes when the node is gone or a singleton's lease has
# ended. The processes of the application have $1 and this shell's pid in their environment. $2 and this pid
# name the application's cgroup, and $3 its systemd units (see parts.sh); both may be empty. Lines of standard input:
#   SIGNAL PROCESS       sends a signal to an instance and its process group; any but KILL begins a clean stop
#   group PROCESS REAPER an instance has started, below this subreaper if it has one
#   left PROCESS         it has exited; kills the rest of its group
#   all PROCESS          kills an instance and all processes that it has started
#   permit TOKEN SIGNAL  the next instance is a singleton with this fencing token and warning signal
#   lease END KILL       at END, prints the token and sends the warning signal; at KILL, kills all processes. The times
#                        are hundredths of a second of /proc/uptime. Ignored once END has passed
#   lease                the node knows no times of its ring, so there is no END
#   leave SECONDS        the supervisor stops; unless another takes over in time, kills the application
#   stay                 another supervisor has taken over
#   end                  nothing is left to guard
#   tick PROCESS         a timer of this script has expired
mark=CAROUSEL_SAM_GUARD=$1$$
reaper_mark=CAROUSEL_SAM_REAPER=$1$$
cgroup=${2:+$2$$}
record=${3:-}
releasing=
group=0
reaper=
patience=
# Read it now, because the disk may be stalled when it is needed.
[ -z "$record" ] || { . "${0%/*}/.parts.sh" && . "${0%/*}/.mounts.sh"; }
exec 3<&0
trap '' PIPE

kill_cgroup() {
    [ -d "$cgroup" ] || return
    if [ -e "$cgroup/cgroup.kill" ]; then
        echo 1 > "$cgroup/cgroup.kill"
        return
    fi
    # Before Linux 5.14. Frozen processes cannot fork, but can be killed.
    echo 1 > "$cgroup/cgroup.freeze"
    for pass in 1 2 3; do
        for process in $(grep -hr --include=cgroup.procs . "$cgroup"); do
            kill -s KILL "$process"
        done
    done
    echo 0 > "$cgroup/cgroup.freeze"
}

end_all() {
    # A subreaper kills all descendants when it gets SIGTERM.
    [ "$group" = 0 ] || kill -s KILL -- "-$group"
    [ -z "$record" ] || kill_services
    kill_cgroup
    for file in $(grep -lzxF -e "$reaper_mark" /proc/[0-9]*/environ); do
        process=${file#/proc/}
        kill -s TERM "${process%/environ}"
    done
    # what has left the group; at least twice, for what was just being started
    for pass in 1 2 3 4 5; do
        files=$(grep -lzxF -e "$mark" /proc/[0-9]*/environ)
        [ -n "$files" ] || [ "$pass" = 1 ] || break
        for file in $files; do
            process=${file#/proc/}
            kill -s KILL "${process%/environ}"
        done
    done
    # In the background, because an unmount can take long.
    if [ -n "$record" ]; then
        release_for_guard &
        releasing=$!
    fi
}

# A process that was just started has no group of its own yet.
send() {
    kill -s "$1" -- "-$2" || kill -s "$1" "$2"
}

# The subreaper must know of the stop before the main process exits, or it signals the group a second time.
request_exit() {
    case $1 in INT | QUIT) [ -z "$reaper" ] || kill -s WINCH "$reaper" ;; esac
    [ -z "$reaper" ] || kill -s URG "$reaper"
    # The warning at the end of a lease must not wait for the disk.
    if [ -n "$reaper" ] && [ $phase = valid ]; then
        { perl "${0%/*}/.stop-order.pl" "$1" "-$2" || send "$1" "$2"; } > /dev/null &
    else
        send "$1" "$2"
    fi
}

# The successor must find the reservations, because only taking them spares it the wait for the watchdog.
keep_reservations() {
    [ -z "$record" ] || [ ! -e "$record.earlier" ] || true > "$record.earlier"
}

new_permit() {
    token=$1 warning=$2
    phase=valid # then "ended", then "killed"
    lease_end= kill_time= warned=
}

warn() {
    [ -n "$warned" ] || request_exit "$warning" "$1"
    warned=yes
}

# Makes sure that a tick arrives by this time. A renewal keeps the running timer, so it costs no fork.
wake_at() {
    [ -z "$wake_time" ] || [ "$1" -lt "$wake_time" ] || return
    wake_time=$1
    ticks=$(($1 - now))
    (
        read -r self _ < /proc/self/stat
        sleep "$((ticks / 100)).$((ticks / 10 % 10))$((ticks % 10))"
        echo "tick $self" > /proc/self/fd/3
    ) &
    timer=$!
}

check_lease() {
    read -r now _ < /proc/uptime
    now=$((${now%.*} * 100 + 1${now#*.} - 100))
    [ -n "$lease_end" ] || return
    if [ $phase = valid ] && [ "$now" -ge "$lease_end" ]; then
        phase=ended
        echo "$token"
        keep_reservations
        [ "$group" = 0 ] || warn "$group"
    fi
    if [ $phase = ended ] && [ "$now" -ge "$kill_time" ]; then
        phase=killed
        end_all
    fi
}

await_lease() {
    [ -n "$lease_end" ] || return
    case $phase in
        valid) wake_at "$lease_end" ;;
        ended) wake_at "$kill_time" ;;
    esac
}

timer= wake_time=
new_permit
# The shell exits if it cannot fork a timer, and the application must not outlive it.
trap 'end_all 2> /dev/null' EXIT

while read -r word value extra; do
    case $word in
        group)
            group=$value reaper=$extra
            if [ $phase != valid ]; then # the node was frozen while it started the instance
                send KILL "$group"
                end_all
            fi
            ;;
        left)
            group=0 reaper=
            kill -s KILL -- "-$value"
            ;;
        all)
            group=$value
            end_all
            ;;
        permit) new_permit "$value" "$extra" ;;
        lease)
            check_lease
            if [ $phase = valid ]; then
                lease_end=$value kill_time=$extra
                check_lease
            fi
            await_lease
            ;;
        tick)
            wait "$value"
            [ "$value" != "$timer" ] || wake_time=
            check_lease
            await_lease
            ;;
        leave)
            (
                trap 'kill "$pause"; exit' TERM
                sleep "$value" &
                pause=$!
                wait "$pause"
                end_all
            ) &
            patience=$!
            ;;
        stay)
            [ -z "$patience" ] || kill "$patience"
            patience=
            # An older supervisor sends no permit for its next instance.
            [ "$group" != 0 ] || new_permit
            ;;
        end) break ;;
        KILL) send KILL "$value" ;;
        "$warning") warn "$value" ;;
        *) request_exit "$word" "$value" ;;
    esac
done 2> /dev/null
trap - EXIT
if [ "$word" != end ]; then
    keep_reservations
    end_all
    [ -z "$releasing" ] || wait "$releasing"
fi 2> /dev/null
if [ -d "$cgroup" ]; then
    kill_cgroup
    rmdir "$cgroup"/*/
    rmdir "$cgroup"
fi 2> /dev/null
# Stops the timers, which are in this shell's process group.
trap '' TERM
kill -s TERM -- "-$$" 2> /dev/null
