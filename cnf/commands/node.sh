# shellcheck shell=sh disable=SC2154 # variables are those of ./carousel
# The commands for nodes: start, stop, status, shell, the tools, check, keygen, demo and maglev. Part of ./carousel.

# By a node's own time, see await_step.
START_TIMEOUT_SECONDS=120
STOP_TIMEOUT_SECONDS=15

help_start() {
    cat << 'END'
./carousel start [-c FILE] [-f] [-n NAME] [--node NODENAME] [-d DISTRIBUTION]
Starts a node in the background and waits until it is ready. If the node exits instead, prints the reason.

  -c FILE           the corosync.conf (default: a one-node cluster on 127.0.0.1)
  -f                stay in the foreground
  -n NAME           the name of the instance (default: "default")
  --node NODENAME   the local node's name in the nodelist (default: the host name)
  -d DISTRIBUTION   minimal, standard (default), full, your own, or the directory of an unpacked distribution

Errors that do not stop the node, such as a link whose port is in use, are printed on standard error.
Ctrl-C during the start stops the node. The timeout is 120 s, not counting time spent waiting for a CPU.
Exit status: 0 ready, 1 timeout, 2 usage error, 18 already running, 130 interrupted. Otherwise it is the node's own:
8 configuration, 15 fatal error, 16 state directory, 21 ring id.
END
}

start() {
    configuration=
    foreground=
    name=default
    node=
    chosen=standard
    while [ $# -gt 0 ]; do
        case $1 in
            -f) foreground=yes ;;
            -c | -n | -d | --node)
                [ $# -ge 2 ] || misuse "$1 needs a value"
                case $1 in
                    -c) configuration=$2 ;;
                    -n) name=$2 ;;
                    -d) chosen=$2 ;;
                    --node) node=$2 ;;
                esac
                shift
                ;;
            *) misuse "unknown option \"$1\" for start" ;;
        esac
        shift
    done
    use_instance "$name"
    if is_running; then
        fail 18 "instance \"$name\" is already running (process $pid)"
    fi
    if [ -n "$configuration" ] && [ ! -r "$configuration" ]; then
        fail 8 "the configuration file $configuration cannot be read"
    fi
    if [ -x "$chosen/bin/carousel-node" ]; then
        distribution=$(CDPATH='' cd -- "$chosen" && pwd)
    else
        build_distribution "$chosen"
    fi
    (umask 077 && mkdir -p "$state")
    echo "$distribution" > "$state/distribution"
    set -- "$distribution/bin/carousel-node" --state "$state"
    [ -z "$configuration" ] || set -- "$@" -c "$configuration"
    [ -z "$node" ] || set -- "$@" --node "$node"
    if [ -n "$foreground" ]; then
        exec "$@"
    fi
    rm -f "$state/ready"
    # A session of its own: neither Ctrl-C nor the end of this terminal reaches the node.
    if command -v setsid > /dev/null 2>&1; then
        setsid "$@" > "$state/console.log" 2>&1 < /dev/null &
    else
        nohup "$@" > "$state/console.log" 2>&1 < /dev/null &
    fi
    await_ready $!
}

await_ready() {
    interrupted=
    trap 'interrupted=yes' INT
    begin_steps "$1"
    while [ ! -f "$state/ready" ]; do
        if [ -n "$interrupted" ]; then
            trap - INT
            stop "$name" > /dev/null
            fail 130 "interrupted; instance \"$name\" is not started"
        fi
        if ! kill -0 "$1" 2> /dev/null; then
            status=0
            wait "$1" || status=$?
            errors "$state/console.log" | tail -n 20 >&2
            # A node that ends before it is ready was stopped by somebody; for the caller that is no success.
            [ "$status" -ne 0 ] || status=1
            fail "$status" "instance \"$name\" exited with status $status; its log is $state/console.log"
        fi
        await_step "$1" "$START_TIMEOUT_SECONDS" ||
            fail 1 "instance \"$name\" (process $1) is running but not ready after $START_TIMEOUT_SECONDS s; its log is $state/console.log"
    done
    trap - INT
    # What does not work, though the node runs.
    errors "$state/console.log" >&2
    echo "instance \"$name\" is ready (process $1)"
}

# What a log says of errors, and lines that are none of the log's, such as those of the virtual machine.
errors() {
    sed -n -e '/^[[:space:]]\{1,\}at /d' -e '/^Caused by: /d' -e '/ exiting with status /d' \
        -e 's/^[A-Z][a-z][a-z] [0-9 ][0-9] [0-9:.]* \(error\|crit\|alert\|emerg\) *\[[^]]*\] /carousel: /p' -e t \
        -e '/^[A-Z][a-z][a-z] [0-9 ][0-9] [0-9:.]* [a-z]* *\[/!p' "$1"
}

# Sets processor to the time, in hundredths of a second, that a process has used a processor.
read_processor_time() {
    stat=
    { read -r stat < "/proc/$1/stat"; } 2> /dev/null || true
    # shellcheck disable=SC2086 # one number a word
    set -- ${stat##*) }
    processor=$((${12:-0} + ${13:-0}))
}

begin_steps() {
    idle=0
    read_processor_time "$1"
    processor_before=$processor
}

# await_step PROCESS SECONDS: waits a moment for something that the process does. Fails when it had so many seconds for it since begin_steps: time
# in which it used a processor or had nothing to do, no thread that wants a processor or waits for a disk. A busy machine may take longer.
await_step() {
    sleep 0.1
    busy=
    for thread in "/proc/$1/task/"*/stat; do
        stat=
        { read -r stat < "$thread"; } 2> /dev/null || true
        case ${stat##*) } in
            [RD]*) busy=yes ;;
        esac
    done
    [ -n "$busy" ] || idle=$((idle + 10))
    read_processor_time "$1"
    [ $((idle + processor - processor_before)) -lt $(($2 * 100)) ]
}

help_stop() {
    cat << 'END'
./carousel stop [NAME]
Stops a node cleanly and waits until it has exited. The timeout is 15 s, plus the time that its applications may take.
Exit status: 0 stopped or not running, 1 timeout, 2 usage error.
END
}

stop() {
    [ $# -le 1 ] || misuse "stop takes one name"
    use_instance "${1:-default}"
    if ! is_running; then
        echo "instance \"$name\" is not running"
        return
    fi
    kill -TERM "$pid"
    begin_steps "$pid"
    timeout_seconds=0
    while is_running; do
        # A node that waits for its applications writes the seconds that they may take to this file.
        drain_seconds=0
        { read -r drain_seconds < "$state/stopping"; } 2> /dev/null || true
        limit_seconds=$((STOP_TIMEOUT_SECONDS + ${drain_seconds:-0}))
        [ "$limit_seconds" -le "$timeout_seconds" ] || timeout_seconds=$limit_seconds
        await_step "$pid" "$timeout_seconds" ||
            fail 1 "instance \"$name\" (process $pid) is still running after $timeout_seconds s; its log is $state/carousel.log"
    done
    echo "instance \"$name\" is stopped"
}

help_status() {
    cat << 'END'
./carousel status [NAME] [--json]
Prints whether a node is running, its process id and the state of its ring.
Exit status: 0 running, 1 running but its shell does not respond, 2 usage error, 3 not running.
END
}

status() {
    case $#:$* in
        1:--json) exec "$root/carousel" ring --json ;;
        2:*" --json") exec "$root/carousel" ring --instance "$1" --json ;;
    esac
    [ $# -le 1 ] || misuse "status takes one name"
    use_instance "${1:-default}"
    if ! is_running; then
        echo "instance \"$name\" is not running"
        exit 3
    fi
    echo "instance \"$name\" is running (process $pid)"
    distribution_of_instance
    "$distribution/bin/carousel-shell" --state "$state" -e carousel:ring || exit 1
}

help_shell() {
    cat << 'END'
./carousel shell [NAME] [-e 'COMMAND']
Opens the shell of a running node. -e runs one command. Commands from a pipe are run line by line.
Tab completes, Ctrl-C interrupts the running command, Ctrl-D exits.
Exit status: that of the last command (0 success, 1 failure, 127 unknown command, 130 interrupted), 2 usage error,
3 the node is not running.
END
}

shell() {
    name=default
    line=
    execute=
    while [ $# -gt 0 ]; do
        case $1 in
            -e)
                [ $# -ge 2 ] || misuse "-e needs a command"
                line=$2
                execute=yes
                shift
                ;;
            -*) misuse "unknown option \"$1\" for shell" ;;
            *) name=$1 ;;
        esac
        shift
    done
    use_instance "$name"
    is_running || fail 3 "instance \"$name\" is not running; start it with ./carousel start -n $name"
    distribution_of_instance
    set -- --state "$state"
    [ -z "$execute" ] || set -- "$@" -e "$line"
    exec "$distribution/bin/carousel-shell" "$@"
}

help_tool() {
    case $command in
        *tool | *ctl) what="Works like corosync-$command, with the same options, output and exit statuses" ;;
        *) what="Runs the command $command in the shell of a running node" ;;
    esac
    cat << END
./carousel $command [--instance NAME] [OPTIONS]
$what. "./carousel $command -h" lists the options.
Exit status: the command's, 3 the node is not running.
END
}

# A command of the node's shell as a program of its own.
tool() {
    name=default
    if [ "${1:-}" = --instance ]; then
        [ $# -ge 2 ] || misuse "--instance needs a name"
        name=$2
        shift 2
    fi
    use_instance "$name"
    if [ "${1:-}" = --help ] && ! is_running; then
        help_tool
        return
    fi
    case $command:" $* " in
        cluster:*" --check "*)
            if ! is_running; then
                use_any_distribution
                exec "$distribution/bin/carousel" cluster --state "$state" "$@"
            fi
            ;;
    esac
    is_running || fail 3 "instance \"$name\" is not running; start it with ./carousel start -n $name"
    distribution_of_instance
    exec "$distribution/bin/carousel-shell" --state "$state" --tool "$command" -- "$@"
}

# Runs a command that only a running node can know, such as one of a deployed bundle.
unlisted_tool() {
    name=default
    if [ "${1:-}" = --instance ] && [ $# -ge 2 ]; then
        name=$2
        shift 2
    fi
    use_instance "$name"
    is_running || fail 2 "unknown command \"$command\", and instance \"$name\" is not running (see \"./carousel help\")"
    distribution_of_instance
    exec "$distribution/bin/carousel" "$command" --state "$state" "$@"
}

cluster() {
    case ${1:-} in
        "" | init | join | restore | -h | --help)
            build_distribution standard
            exec "$distribution/bin/carousel" cluster "$@"
            ;;
        *) tool "$@" ;;
    esac
}

check() {
    use_any_distribution
    exec "$distribution/bin/carousel-check" "$@"
}

# Needs no node: the key is there before the first one.
keygen() {
    use_any_distribution
    exec "$distribution/bin/carousel-keygen" "$@"
}

help_demo() {
    cat << 'END'
./carousel demo [maglev] [--seconds N]
Runs three nodes on loopback, with two links each, that replicate a savings account. Simulated customers deposit and
withdraw on every node, and the demo checks that all nodes have the same balance and order of operations.
Keys, from a terminal or a pipe: k kills a node, c cuts a link, p isolates a node, h heals everything, q quits.
The demo removes its files when it exits. Exit status: 0 normal exit, 1 a node failed to start, 2 usage error.

"maglev" needs root. It runs a client, a router, two load balancers and three backends in network namespaces.
Downloads continue while you kill a balancer with m or a backend with b. h restarts them, and q quits.
END
}

demo() {
    if [ "${1:-}" = maglev ]; then
        shift
        build_distribution full
        exec "$root/cnf/commands/maglev-demo" "$distribution" "$@"
    fi
    build_distribution standard
    exec "$distribution/bin/carousel-demo" "$@"
}

help_maglev() {
    cat << 'END'
./carousel maglev [--instance NAME] [OPTIONS]
Shows the load balancer's state on a running node. "./carousel maglev -h" lists the options.

./carousel maglev import FILE...
Translates keepalived.conf into the load balancer's configuration. It needs no node.

./carousel maglev backend ADDRESS VIP...
Runs a test backend in its own network namespace, and needs root. Load balancers on this machine reach it at ADDRESS.
It decapsulates their packets, responds to pings, and serves a page with ADDRESS on port 80 of each virtual address.
Ctrl-C stops it and removes the namespace.

Exit status: that of the command, 1 the backend failed to start, 2 usage error, 3 the node is not running.
END
}

maglev() {
    case ${1:-} in
        --help) help_maglev ;;
        import)
            build_distribution full
            exec "$distribution/bin/carousel" maglev "$@"
            ;;
        backend)
            shift
            build_distribution full
            exec "$root/cnf/commands/maglev-backend" "$distribution" "$@"
            ;;
        *) tool "$@" ;;
    esac
}

# Sets name and state.
use_instance() {
    case $1 in
        "" | .* | -* | *[!A-Za-z0-9._-]*) misuse "\"$1\" is not a valid instance name: use letters, digits, dots, dashes and underscores" ;;
    esac
    name=$1
    state=$instances/$1
}

# Whether the instance runs; sets pid. A number left by a killed node may belong to another program by now.
is_running() {
    pid=$(cat "$state/pid" 2> /dev/null) || return 1
    kill -0 "$pid" 2> /dev/null || return 1
    [ ! -r "/proc/$pid/cmdline" ] || tr '\0' ' ' < "/proc/$pid/cmdline" | grep -q 'carousel\.launcher\.Main'
}

# Sets distribution to the one the instance was started from: its shell client fits the node.
distribution_of_instance() {
    distribution=$(cat "$state/distribution")
    [ -x "$distribution/bin/carousel-shell" ] || fail 1 "the distribution $distribution of instance \"$name\" no longer exists"
}
