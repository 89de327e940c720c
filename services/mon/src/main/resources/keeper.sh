#!/bin/bash
# Keeps the watchdog open on descriptor 3, for reset_seconds after the node has closed this script's input. SIGUSR1 then
# cancels the reset. WatchdogKeeper passes this text as an argument, and the script uses only builtins, so it needs
# neither a disk nor a new process. It must have no dollar sign, which some versions of systemd-run expand.
trap '' HUP INT QUIT TERM PIPE USR1 USR2
cd / && : >&3 && exec 4<> /proc/self/fd/1 || exit
echo ready
read -r
trap 'printf V >&3; exit' USR1
# This sleeps by reading its own output pipe, in steps that a change of the clock cannot all shorten.
# shellcheck disable=SC2154 # the environment has reset_seconds
for ((left = reset_seconds; left > 0; left--)); do read -r -d '' -t 1 -u 4; done
