# shellcheck shell=sh disable=SC2154 # drop_ins and UNIT belong to the script that includes this one
# Reads the environment and the configuration with which corosync.service starts.

# Prints the assignments in the order in which systemd applies them.
service_environment() {
    files=$(sed -n 's/^EnvironmentFile=-\{0,1\}//p' "$drop_ins/carousel.conf")
    if has_systemd; then
        systemctl --system show-environment
        systemctl show --value --property Environment "$UNIT" | xargs -r printf '%s\n'
        files="$files
$(systemctl show --value --property EnvironmentFiles "$UNIT" | sed 's/ (ignore_errors=[a-z]*)$//')"
    fi
    printf '%s\n' "$files" | while IFS= read -r file; do
        [ ! -f "$file" ] || { cat "$file" && echo; }
    done
}

# Exports the service's environment. Sets "configuration" to its file, and "other_options" to its remaining options.
# The files are not sourced, because systemd accepts a value with blanks and without quotes, and expands nothing.
load_service_settings() {
    ! has_systemd || unset JAVA_HOME JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS CAROUSEL_OPTS COROSYNC_OPTIONS
    assignments=$(service_environment | sed -E -e '/^[[:space:]]*[#;]/d' -e ':join' -e '/\\$/{N;s/\\\n//;b join' -e '}' \
        -e 's/^[[:space:]]*([A-Za-z_][A-Za-z0-9_]*)[[:space:]]*=[[:space:]]*/\1=/' -e 's/[[:space:]]+$//' \
        -e "s/^([^=]*)=([\"'])(.*)\\2\$/\\1=\\3/" -e '/^[A-Za-z_][A-Za-z0-9_]*=/!d')
    while IFS= read -r assignment; do
        [ -z "$assignment" ] || export "${assignment?}"
    done << END
$assignments
END
    configuration=/etc/corosync/corosync.conf
    other_options=
    option_before=
    for option in ${COROSYNC_OPTIONS:-}; do
        case $option_before:$option in
            -c:*) configuration=$option ;;
            *:-c) ;;
            *) other_options="$other_options $option" ;;
        esac
        option_before=$option
    done
}

# Prints each key of the configuration as SECTION.KEY:VALUE.
configuration_keys() {
    [ -r "$configuration" ] || return 0
    section=
    sed -E -e 's/^[[:space:]]+|[[:space:]]+$//g' -e '/^#/d' -e 's/[[:space:]]*([:{])[[:space:]]*/\1/' "$configuration" |
        while IFS= read -r line || [ -n "$line" ]; do
            case $line in
                *:*) printf '%s\n' "$section$line" ;;
                *'{') section=$section${line%'{'}. ;;
                '}') section=${section%.} && section=${section%"${section##*.}"} ;;
            esac
        done
}

# Prints one line for each configured or deployed feature that only a Carousel node has.
list_carousel_features() {
    configuration_keys | sed -n -E \
        -e 's/^sam\.application\.name:(.*)/  the supervised application or singleton \1/p' \
        -e 's/^maglev\.floating\.[^:]*\.addr:(.*)/  the floating address \1/p' \
        -e 's/^maglev\.vip\.[^:]*\.addr:(.*)/  the load balancer for \1/p' \
        -e 's/^satellites\.([^.:]*)\..*/  the connections of the satellites \1/p' \
        -e '/^totem\.interface\.knet_transport:(udp|sctp)$/d' \
        -e 's/^totem\.interface\.knet_transport:(.*)/  the links with the transport \1/p' | uniq
    for file in /var/lib/carousel/deploy/*.jar /etc/carousel/*.jar; do
        [ ! -f "$file" ] || echo "  the deployed bundle $file"
    done
    for file in /var/lib/carousel/deploy/*.cfg /etc/carousel/*.cfg; do
        [ ! -f "$file" ] || echo "  the feature that $file configures"
    done
    [ ! -d /etc/corosync/carousel-cluster ] || echo '  the management with "carousel cluster"'
}
