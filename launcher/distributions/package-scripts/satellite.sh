# shellcheck shell=sh
# Keeps a satellite from becoming a cluster of its own when its package is removed.

# stop_satellite CONFIGURATION: stops and disables the service if it is a satellite, and fails otherwise. A file with a
# quorum provider belongs to a ring member, whose service Corosync's daemon can take over.
stop_satellite() {
    ls /usr/share/carousel/bundles/carousel.satellite-*.jar > /dev/null 2>&1 || return 1
    ! grep -Eqs '^[[:space:]]*(quorum\.)?provider[[:space:]]*:' "$1" || return 1
    [ ! -d /run/systemd/system ] || systemctl --system stop corosync.service || exit 1
    systemctl --quiet disable corosync.service || exit 1
    echo "corosync.service is stopped and disabled, because Corosync's daemon cannot be a satellite."
}
