# shellcheck shell=sh
# Hides the files with secrets that an earlier release accepted although all users could read them.

# The new release would reject such a settings file, and so stop the bundle that reads it.
hide_settings_with_passwords() {
    find -L /etc/carousel /var/lib/carousel/deploy -maxdepth 1 \( -name '*.cfg' -o -name '*.properties' \) -perm -o=r \
        2> /dev/null | grep -q . || return 0
    /usr/share/carousel/bin/carousel check 2>&1 |
        sed -n 's|^[^/]*\(/.*\) cannot be read: all users can read its password.*|\1|p' |
        while IFS= read -r file; do
            chmod o-r "$file" &&
                echo "carousel: all users could read $file, and no longer can. Change its passwords." >&2
        done
}

# A node does this at its start, but may be stopped, or keep running the earlier release.
hide_managed_configuration() {
    owner=$(stat --format %u /etc/corosync/carousel-cluster/state 2> /dev/null) || return 0
    find /etc/corosync/corosync.conf -type f -uid "$owner" -exec chmod go= {} + 2> /dev/null
}

hide_secrets() {
    hide_settings_with_passwords || true
    hide_managed_configuration || true
}
