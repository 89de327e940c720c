#!/bin/sh
# Runs a command of an application in its cgroup, and without the privileged limits that the node needs.
#   start.sh ORIGIN CGROUP COMMAND...     ORIGIN is the cgroup that the node has left; both may be empty
# The variables have a prefix, because an assignment would change an inherited variable of the same name.
[ -z "$1" ] || echo $$ > "$1/cgroup.procs"
[ -z "$2" ] || echo $$ > "$2/cgroup.procs" || exit 126
shift 2

read -r carousel_score < /proc/self/oom_score_adj
[ "${carousel_score:-0}" -ge 0 ] || echo 0 > /proc/self/oom_score_adj

# shellcheck disable=SC3045 # dash, bash and BusyBox all have these options
while read -r carousel_limit; do
    case $carousel_limit in
        "Max locked memory"*unlimited*) ulimit -l 8192 ;;
        "Max realtime priority"*) ulimit -r 0 ;;
    esac
done < /proc/self/limits

exec env -u PWD -u SHLVL -u _ -- "$@"
