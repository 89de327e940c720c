#!/bin/sh
# Replaces programs for ScriptHost, and records their calls in the file "calls". The properties of a unit are in
# systemd/UNIT, and after a stop in systemd/UNIT.stopped. Its files are in systemd/UNIT.files. A command fails if
# systemd/COMMAND.fails exists.

systemctl() {
    echo "systemctl $*" >> calls
    for fake_unit; do :; done
    case $1 in
        show) [ "$2" != --property=Version ] || return 0; cat "systemd/$fake_unit" ;;
        cat) cat "systemd/$fake_unit.files" ;;
        list-jobs) cat "systemd/$fake_unit.jobs" ;;
        stop) [ ! -e "systemd/$fake_unit.stopped" ] || cp "systemd/$fake_unit.stopped" "systemd/$fake_unit" ;;
    esac
    [ ! -e "systemd/$1.fails" ]
}

# Each call takes a second of the fake clock. A script that would never end exits with the status 99.
sleep() {
    IFS=. read -r fake_seconds _ < proc/uptime
    [ "$fake_seconds" -lt 25 ] || exit 99
    echo "$((fake_seconds + 1)).08 0.00" > proc/uptime
}

systemd_run() { echo "systemd-run $*" >> calls; }
kill() { echo "kill $*" >> calls; }
perl() { echo 0; }
findmnt() { :; }
logger() { :; }
