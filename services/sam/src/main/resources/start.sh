#!/bin/sh
# Runs a command of an application in its cgroup, and without the privileged limits that the node needs.
#   start.sh ORIGIN CGROUP UNLIMITED [OPTION] -- COMMAND...
# ORIGIN is the cgroup that the node has left. UNLIMITED is "yes" if the node may lock any amount of memory. These three
# may be empty. OPTION is for env. Each health check runs this script, so it reads little and starts no process.
[ -z "$1" ] || echo $$ > "$1/cgroup.procs"
[ -z "$2" ] || echo $$ > "$2/cgroup.procs" || exit 126
# shellcheck disable=SC3045 # dash, bash and BusyBox all have these options
{
    [ -z "$3" ] || ulimit -l 8192
    ulimit -r 0
}
shift 3

# The variable has a prefix, because an assignment would change an inherited variable of the same name.
read -r carousel_score < /proc/self/oom_score_adj
[ "${carousel_score:-0}" -ge 0 ] || echo 0 > /proc/self/oom_score_adj

exec env -u PWD -u SHLVL -u _ "$@"
