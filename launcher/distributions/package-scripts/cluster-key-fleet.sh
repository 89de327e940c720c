# shellcheck shell=sh disable=SC2154 # home and configuration belong to the scripts that are included with this one
# Up to release 0.8.0, satellites could authenticate with the cluster key. An upgrade would disconnect such a fleet.

# Prints the last value of a key in $keys.
value_of() {
    printf '%s\n' "$keys" | sed -n "s/^$1://p" | tail -n 1
}

# Succeeds if this host is a satellite or a parent, and presents or accepts the cluster key in that role.
uses_cluster_key_for_satellites() {
    keys=$(configuration_keys)
    ls "$home"/bundles/carousel.satellite-*.jar > /dev/null 2>&1 ||
        printf '%s\n' "$keys" | grep -q '^satellites\.[^.:]*\.nodeid:' || return 1
    key_file=$(value_of 'totem\.keyfile')
    key_file=${key_file:-/etc/corosync/authkey}
    if [ -z "$(value_of 'satellites\.secretfile')$(value_of 'satellites\.certfile')" ]; then
        [ -f "$key_file" ] || [ -n "$(value_of 'totem\.key')" ]
        return
    fi
    [ -f "$key_file" ] || return 1
    for secret_file in "$(value_of 'satellites\.secretfile')" "$(value_of 'satellites\.extra_secretfile')"; do
        [ ! -f "$secret_file" ] || [ "$(sha256sum < "$secret_file")" != "$(sha256sum < "$key_file")" ] || return 0
    done
    return 1
}

# Fails if the installed release serves such a fleet. Call it before the package changes any file.
keep_cluster_key_fleet() (
    grep -qs '^0\.[0-8]\.' "$home/lib/VERSION" || exit 0
    load_service_settings
    uses_cluster_key_for_satellites || exit 0
    cat >&2 << END
carousel: $configuration uses the cluster key for satellites, which the new release does not support.
Nothing was upgraded. First change all parents and satellites to a join secret. The installed release can do that while
it runs: see "Cluster key to join secret" in /usr/share/doc/carousel/features/satellites.md, and finish all three steps.
END
    exit 1
)
